#include "lua/library/library_priv.h"
#include "lua/scan.h"

#include <string.h>

/* Tables of the keys that each kind of definition can have. quorate uses the tables for checks and for `quorate doc`. */

static const char *const words_on_unknown[] = {"check", "again", "ask", NULL};

#define TYPES(X)                                                                    \
    X("string", "text")                                                             \
    X("integer", "a whole number")                                                  \
    X("number", "a number")                                                         \
    X("boolean", "true or false")                                                   \
    X("list", "a list. On the command line, write a,b")                                 \
    X("map", "a map. On the command line, write JSON or YAML")                          \
    X("duration", "a duration such as 30s, 5m or 1h30m")                                \
    X("bytes", "a size such as 512MiB or 10GiB. Lua gets the number of bytes")      \
    X("node", "the name of a node of the site")                                     \
    X("address", "an address such as 10.0.0.1 or host:2377")                        \
    X("path", "the path of a file or folder")                                       \
    X("image", "an image such as library/redis:7.2")                                \
    X("url", "a URL such as https://host")                                          \
    X("secret", "text that quorate never prints")                                   \
    X("any", "any value")
#define TYPE_NAME(name, text) name,
#define TYPE_FIELD(name, text) {name, 0, false, text, NULL, NULL},
const char *const value_type_names[] = {TYPES(TYPE_NAME) NULL};
const struct field value_types[] = {TYPES(TYPE_FIELD){0}};

const struct field declared_input_fields[] = {
    {"type", F_STRING, false, "the type of the value (default any)", NULL, value_type_names},
    {"required", F_BOOL, false, "true: the value must be given", NULL, NULL},
    {"default", F_ANY, false, "the value if the input is not given", NULL, NULL},
    {"enum", F_LIST, false, "the accepted values", NULL, NULL},
    {"pattern", F_STRING, false, "a POSIX extended regular expression that the whole value must match", NULL, NULL},
    {"min", F_NUMBER, false, "the smallest number, or the minimum length of a string or list. For a duration, the unit is milliseconds", NULL, NULL},
    {"max", F_NUMBER, false, "the largest number or length", NULL, NULL},
    {"items", F_ANY, false, "the type of the items of a list, such as \"string\"", NULL, NULL},
    {"exists", F_BOOL, false, "true: the action reads the file at this path on the operator's machine. "
     "quorate checks during planning that it can read the file", NULL, NULL},
    {"description", F_STRING, false, "the purpose of the input", NULL, NULL},
    {"unit", F_STRING, false, "the unit of a number. Only for `quorate doc`", NULL, NULL},
    {"keys", F_MAP, false, "the keys of a map, each declared like an input. Only for `quorate doc`", NULL, NULL},
    {"of", F_MAP, false, "the declaration of each item of a list or map. Only for `quorate doc`", NULL, NULL},
    {0},
};

const struct field schema_fields[] = {
    {"type", F_STRING, false, "the type of the value (default any). quorate checks the result of the probe only for "
     "string, integer, number, boolean, list and map", NULL, value_type_names},
    {"required", F_BOOL, false, "true: the probe must return this key. false: the key can be missing. "
     "A condition such as `not state.inventory.frozen` is true if the key is missing", NULL, NULL},
    {"enum", F_LIST, false, "the accepted values", NULL, NULL},
    {"keys", F_MAP, false, "the keys of a map, each with its own schema. The probe cannot return other keys, unless the schema has `of`", NULL, NULL},
    {"of", F_MAP, false, "the schema of each item of a list, or of each value of a map whose keys are IDs or names", NULL, NULL},
    {"items", F_ANY, false, "the type of the items of a list. Only for `quorate doc`. To check the type, use `of`", NULL, NULL},
    {"description", F_STRING, false, "the meaning of the value", NULL, NULL},
    {"unit", F_STRING, false, "the unit of a number. Only for `quorate doc`", NULL, NULL},
    {"evidence", F_BOOL, false, "true: the value is a text for people, so quorate does not compare it with the prediction", NULL, NULL},
    {"moves", F_BOOL, false, "true: the value can change without an action, so quorate does not compare it with the prediction", NULL, NULL},
    {0},
};

#define COMMON                                                                                                                                  \
    {"summary", F_STRING, false, "the purpose, in one line", NULL, NULL}, {"description", F_STRING, false, "details", NULL, NULL},              \
    {"why", F_STRING, false, "the reasons for the design of this definition", NULL, NULL}, {"see", F_LIST | F_STRING, false, "related names", NULL, NULL}
#define INPUTS {"inputs", F_MAP, false, "the inputs that `with` can set, as NAME = { type = …, … }. See quorate doc input", NULL, NULL}

static const struct field loss_fields[] = {
    {"text", F_STRING, true, "the data, such as \"the labels of ${node}\". ${NAME} becomes the value of the input NAME", NULL, NULL},
    {"id", F_STRING, false, "the name by which `restores` refers to the data, such as \"labels ${node}\"", NULL, NULL},
    {"from", F_STRING, false, "the field with the lost value in the result of `before`. Only this value restores the data. "
     "With false, the step does not lose it", NULL,
     NULL},
    {0},
};

static const struct field restore_fields[] = {
    {"id", F_STRING, true, "the `id` of an entry in the `losses` of another action", NULL, NULL},
    {"from", F_STRING, false, "the input that has the data. The action restores the data only if the step sets this input", NULL,
     NULL},
    {0},
};

static const struct field action_fields[] = {
    COMMON,
    INPUTS,
    {"outputs", F_MAP, false, "the values that `run` returns, as NAME = { type = …, … }. See quorate doc schema", NULL, NULL},
    {"describe", F_STRING, false, "the text of the step in a plan. ${NAME} becomes the value of the input NAME", NULL, NULL},
    {"details", F_LIST, false,
     "further inputs that a plan shows. With this key, the plan shows `describe` even if the step has a title", NULL, NULL},
    {"needs", F_LIST, false, "the parts of the state that the action reads but does not change", NULL, NULL},
    {"changes", F_LIST, false, "the parts of the state that the action changes. quorate probes them again after the action", NULL, NULL},
    {"destroys", F_STRING, false, "the data that the action destroys. quorate asks for approval before the action", NULL, NULL},
    {"targets", F_LIST, false, "the inputs and outputs that name the machine, record or service that the action changes. See "
                               "`unplanned` in quorate doc step",
     NULL, NULL},
    {"losses", F_LIST, false,
     "the data in `destroys` in detail, as { text = …, id = … }. The short plan shows these texts instead", loss_fields, NULL},
    {"restores", F_LIST, false, "the losses of earlier steps that the action brings back, as { id = …, from = … }. The plan "
                                "does not call them lost", restore_fields, NULL},
    {"leaves", F_STRING, false, "describes data that the action leaves for the operator, such as a copy. quorate prints this text at the end of the run. ${NAME} becomes the value of an input or output. "
     "If such an output is missing or empty, quorate omits the text", NULL, NULL},
    {"undo", F_STRING, false,
     "the action that `quorate undo` runs for a step without `undo`. It gets the inputs and outputs of this action", NULL, NULL},
    {"no_return", F_BOOL, false, "true: the destroyed data cannot be restored. To approve the action, the operator must type the name of the site", NULL, NULL},
    {"on_unknown", F_STRING, false, "how `quorate resume` continues if the outcome of the action is unknown. check: call `done`. "
     "again: repeat the action. ask: ask the operator. The default is check for actions with `done`, and ask for other actions", NULL, words_on_unknown},
    {"membership", F_STRING, false, "the name of a cluster. Actions with the same `membership` never run at the same time", NULL, NULL},
    {"settle", F_DURATION, false, "the longest time until the predicted change is visible (default 60s)", NULL, NULL},
    {"shows", F_DURATION, false, "the longest time until a part of the change is visible (default: the value of `settle`). "
     "If `done` still returns false after this time, quorate assumes that the action did not happen", NULL, NULL},
    {"timeout", F_DURATION, false, "the time limit of one attempt, if the step has no `timeout` (default: none)", NULL, NULL},
    {"effect", F_ANY, false, "function(state, with, before): predicts the result. Changes `state`, which is a copy, and can return outputs. "
     "`before` is the state before the change. If the action would fail in this state, the function returns false and the reason", NULL, NULL},
    {"outcomes", F_MAP, false, "other possible outcomes, as NAME = function(state, with, before). Each function changes `state` and returns "
     "nothing (the step fails), \"ok\", \"unknown\", or false (impossible in this state)", NULL, NULL},
    {"outcome_texts", F_MAP, false, "a description of each outcome, such as \"joins the minority side\"", NULL, NULL},
    {"planned", F_BOOL, false, "true: the action can be planned and rehearsed, but has no `run` yet", NULL, NULL},
    {"before", F_ANY, false, "function(state, with): returns a value for `done`. quorate records this value before the action", NULL, NULL},
    {"done", F_ANY, false, "function(state, with, before): checks whether the action took effect. quorate needs this, for example, after an answer was lost. "
     "Returns the outputs (a table), false, or \"pending\"", NULL, NULL},
    {"attests", F_ANY, false, "function(state, with): returns the members that must be attested before the action, as "
     "{ MEMBER = REASON }. quorate adds the member's address, and the error of its engine. If REASON has these facts, "
     "use { why = REASON, address = HOST, has_error = true } instead", NULL, NULL},
    {"discards", F_ANY, false, "function(state, with): returns the members whose data the action gives up, as "
     "{ MEMBER = EVIDENCE }. The operator must name each of them with --discard. `with.discarded` is the set of these names", NULL, NULL},
    {"follow", F_ANY, false, "function(ctx, with): waits for the work that the action started, or completes this work. It must not start the action again. "
     "If quorate stopped during the action, `quorate resume` calls `follow` before `done`. Without `done`, `follow` can return "
     "the outputs, or false if the action has not happened and can no longer happen", NULL, NULL},
    {"put_back", F_ANY, false, "function(ctx, with): ends a temporary change of the action, such as a stopped service. "
     "quorate calls it after the first Ctrl-C if the action has run. It must do nothing if a later step has ended the change",
     NULL, NULL},
    {"is_temporary", F_BOOL, false, "true: a reboot can end the change while the run needs it. So `quorate resume` first calls "
     "`follow`, also if the action has ended. `follow` must make a lost change again, unless the run does not need it any more",
     NULL, NULL},
    {"preview", F_ANY, false,
     "function(ctx, with): reads what the action would change, with the permissions of a probe. Returns { text } for the plan. "
     "If `text` is a list of sentences, also the shortest plan shows them. "
     "It can add `digest`, the checksum of a file that a saved plan depends on, or `missing`, the reason why this file cannot "
     "be read", NULL, NULL},
    {"images", F_ANY, false, "function(state, with): returns the images from which the action starts containers, as { NODE = IMAGE or a list }", NULL, NULL},
    {"programs", F_ANY, false, "function(state, with): returns the programs that the action starts, as a list of "
     "{ on = NODE, programs = LIST }. Without `on`, they run on this machine. `check --live` looks for them", NULL, NULL},
    {"run", F_ANY, false, "function(ctx, with): carries out the action. Required, unless `planned` is true", NULL, NULL},
    {0},
};

static const struct field probe_fields[] = {
    COMMON,
    INPUTS,
    {"schema", F_MAP, true, "the schema of the value that `run` returns. See quorate doc schema", NULL, NULL},
    {"timeout", F_DURATION, false, "the time limit, if the step has no `timeout` (default 2m)", NULL, NULL},
    {"run", F_ANY, true, "function(ctx, with): reads data and returns it", NULL, NULL},
    {0},
};

static const struct field wait_fields[] = {
    COMMON,
    INPUTS,
    {"needs", F_LIST, false, "the parts of the state that the wait reads", NULL, NULL},
    {"wait_for", F_STRING, true, "the condition, as the text of an expression. It reads the inputs as with.NAME", NULL, NULL},
    {"effect", F_MAP, false, "the state after a successful wait, as in a step", NULL, NULL},
    {"title", F_STRING, false, "as in a step. It can contain ${{ with.NAME }}", NULL, NULL},
    {"message", F_STRING, false, "as in a step. It can contain ${{ with.NAME }}", NULL, NULL},
    {"every", F_DURATION | F_TEMPLATE, false, "as in a step (default 5s)", NULL, NULL},
    {"timeout", F_DURATION, false, "as in a step (default 5m)", NULL, NULL},
    {0},
};

static const struct field rule_fields[] = {
    COMMON,
    {"needs", F_LIST, false, "the parts of the state that the rule reads. quorate checks the rule only if the runbook probes all these parts", NULL, NULL},
    {"never", F_ANY, false, "function(state, before, by): returns the problem with the change from `before` to `state`, or nothing. "
     "`by` is \"step\" or \"event\"", NULL, NULL},
    {"refuses", F_ANY, false,
     "function(state, change): returns why a step must not begin now, or nothing. `change` has the step's "
     "keys promotes, demotes, joins, stops and fences. With the second result true, a run waits for up to 60s", NULL, NULL},
    {"acceptable", F_STRING, false, "when the operator may accept the risk, such as \"you accept the loss\". A refused plan then "
     "shows the command for this", NULL, NULL},
    {"harm", F_STRING, false, "the harm that the rule prevents, such as \"two leaders\". The plan reports if no explored path leads to this harm", NULL, NULL},
    {"finally", F_ANY, false, "function(state): returns the problem that is left at the end of a run, or nothing", NULL, NULL},
    {0},
};

static const struct field event_fields[] = {
    COMMON,
    {"needs", F_LIST, false, "the parts of the state that the event reads", NULL, NULL},
    {"when", F_ANY, true, "function(state): returns whether the event can happen, or a list of the ways in which it can happen. "
     "state.attested has the members that cannot return. An optional second result has one list for each way. "
     "The first item of each list names the kind of the way. Ways of the same kind differ only in their names, so quorate explores only a few of them. "
     "The other items are further names of the changed objects", NULL, NULL},
    {"effect", F_ANY, true, "function(state, way, before): changes `state`, which is a copy. `before` is the state before the change", NULL, NULL},
    {0},
};

static const struct field capability_fields[] = {
    COMMON,
    {"needs", F_LIST, false, "the parts of the state that the capability reads", NULL, NULL},
    {"holds", F_ANY, true, "function(state): returns true, or false and the reason. "
     "Returns nil and the reason if the cluster does not have the capability's product and does not need it", NULL, NULL},
    {"names_layer", F_BOOL, false, "true if each reason names the layer. Otherwise, diagnose puts the name before the reason",
     NULL, NULL},
    {0},
};

static const char *const words_severity[] = {"fault", "warning", NULL};

static const struct field finding_fields[] = {
    COMMON,
    {"severity", F_STRING, true, "fault: something does not work. warning: something works, but can soon fail", NULL, words_severity},
    {"causes", F_LIST, false, "the usual causes, for quorate doc", NULL, NULL},
    {"remedy", F_STRING, false, "what a person can do, for quorate doc", NULL, NULL},
    {"is_cause", F_BOOL, false, "true: this fault causes others in its layer, so diagnose suggests its runbook or advice first",
     NULL, NULL},
    {"is_symptom", F_BOOL, false, "true: as a warning, this can be the only sign that something fails already. So diagnose does "
     "not call the layer healthy", NULL, NULL},
    {"is_leftover", F_BOOL, false, "true: a run that stops can leave this behind, so the end of a stopped run shows it",
     NULL, NULL},
    {"is_outage", F_BOOL, false, "false: the system still works, so the outages of other layers come first. The default is true, "
     "unless the capability FAMILY.quorum holds. For a site's cluster, only NAME.has_outage decides", NULL, NULL},
    {"is_choice", F_BOOL, false, "true: a person must choose a side. quorate repair asks for the runbook's first input of the "
     "type node, and uses no default. It repairs a warning with this key only if --approve names its runbook", NULL, NULL},
    {"needs", F_LIST, true, "the parts of the state that the finding reads", NULL, NULL},
    {"when", F_ANY, true, "function(state, now): returns a list with an entry for each cause that it finds, or nothing. `now` is a time such as "
     "2026-03-01T12:00:00Z. The keys of an entry: `what` (the problem, in one line), `evidence` (a list of texts), "
     "`advice` (what a person can do: "
     "a text, or { text, fix } with a list of fixes between which the person chooses), "
     "`fix` = { runbook = NAME, inputs = { … } } and `severity` (default: the severity of the finding). "
     "Beside a `fix`, `advice` is the cheaper repair, so quorate repair stops for it. With `only_before_loss = true`, it stops "
     "only if the plan has a loss. "
     "`first_try` = { fix, advice, only_before_loss, evidence, alternatives } replaces these keys if its plan has no loss. "
     "quorate repair runs it only once, and not if --approve names the other runbook. "
     "diagnose shows the first fix in `alternatives` that it can plan, but quorate repair never runs it. "
     "A runbook also gets each of the fix's `offered_inputs` that it declares. Its first input of the type node gets `member`. "
     "With `wait` = { text, timeout }, quorate repair first waits for this event, such as 'the end of the election'. "
     "With `is_lasting = true`, it does not wait after a run for the fault to end by itself. "
     "`explains` lists clusters whose faults can follow from it. Its repair comes first, but they do not need its success. "
     "`is_outage = false` overrides the key of the finding. "
     "After a warning with `wait`, it ends with 0 only if the warning ends in time. "
     "`fix` can also be a list. quorate then uses the first fix that applies. An optional second result is a list of "
     "texts about facts that the finding could not check", NULL, NULL},
    {0},
};

static const char *const setting_types[] = {"string", "integer", "number", "boolean", "list", "map",
                                            "path",   "url",     "origin", "secret",  NULL};

const struct field setting_fields[] = {
    {"type", F_STRING, true, "path: a file, relative to the site file. url: http:// or https://. origin: https://host[:port]. "
     "secret: the site has { from: SOURCES } instead of the value", NULL, setting_types},
    {"required", F_BOOL, false, "true: the site must have this key", NULL, NULL},
    {"default", F_ANY, false, "the value if the site does not have this key", NULL, NULL},
    {"needs", F_STRING, false, "another key. quorate warns if the site has this key without the other one", NULL, NULL},
    {"description", F_STRING, false, "the meaning of the key", NULL, NULL},
    {0},
};

static const struct field family_fields[] = {
    COMMON,
    {"title", F_STRING, false, "the name of the system for people. Layers without a title come after all others", NULL, NULL},
    {"settling", F_DURATION, false, "how long quorate repair lets the system recover by itself after a run in this layer or "
     "below it (default 30s)", NULL, NULL},
    {"below", F_STRING, false, "the family on which this system runs. diagnose repairs the lower layer first. "
     "Probes and actions of this family also get the secrets of the lower layers, if they have the permission", NULL, NULL},
    {"site", F_MAP, false, "the keys under `FAMILY:` in the site file, as NAME = { type = …, … }. Expressions read them as "
     "site.FAMILY.NAME. Only ctx.site has the secrets", NULL, NULL},
    {"tls", F_BOOL, false, "true: `FAMILY:` also has the keys ca, cert, key and verify. "
     "ctx.site.FAMILY has them as ca, ca_text, cert, key and insecure", NULL, NULL},
    {"applies", F_ANY, false, "function(site): returns whether the site has this system, or false and the reason. diagnose and "
     "capture probe only these systems. Default: the site has `FAMILY:`, or the family has no keys", NULL, NULL},
    {"members", F_LIST, false, "the keys of the family's state that list members, each as { ID = { name, host, addr } }. "
     "--attest accepts these names. Default: managers, nodes and gone", NULL, NULL},
    {"member", F_STRING, false, "the word for a member that votes (default: member)", NULL, NULL},
    {"engines", F_BOOL, false,
     "true: the actions change Docker engines. They need the lock on the engine even without a site file",
     NULL, NULL},
    {0},
};

static const struct field func_fields[] = {
    COMMON,
    {"public", F_BOOL, false, "true: `quorate doc` lists the function, because authors of runbooks need it", NULL, NULL},
    {"call", F_ANY, true, "the function", NULL, NULL},
    {0},
};

static const struct {
    const char *name;
    const struct field *fields;
    unsigned fns;
} kinds[] = {
    [DEF_ACTION] = {"action", action_fields, 1u << FN_RUN | 1u << FN_EFFECT | 1u << FN_BEFORE | 1u << FN_DONE | 1u << FN_ATTESTS | 1u << FN_FOLLOW | 1u << FN_IMAGES |
                                                 1u << FN_PUT_BACK | 1u << FN_PREVIEW | 1u << FN_DISCARDS | 1u << FN_PROGRAMS},
    [DEF_PROBE] = {"probe", probe_fields, 1u << FN_RUN},
    [DEF_RULE] = {"rule", rule_fields, 1u << FN_NEVER | 1u << FN_FINALLY | 1u << FN_REFUSES},
    [DEF_EVENT] = {"event", event_fields, 1u << FN_WHEN | 1u << FN_EFFECT},
    [DEF_CAPABILITY] = {"capability", capability_fields, 1u << FN_HOLDS},
    [DEF_FINDING] = {"finding", finding_fields, 1u << FN_WHEN},
    [DEF_FAMILY] = {"family", family_fields, 1u << FN_APPLIES},
    [DEF_WAIT] = {"wait", wait_fields, 0},
    [DEF_FUNC] = {"func", func_fields, 1u << FN_CALL},
};

const char *def_kind_name(enum def_kind k) {
    return kinds[k].name;
}

const char *def_kind_article(enum def_kind k) {
    return k == DEF_ACTION || k == DEF_EVENT ? "an" : "a";
}

const struct field *def_fields(enum def_kind k) {
    return kinds[k].fields;
}

const char *def_fn_key(enum def_fn fn) {
    static const char *const keys[FN_COUNT] = {[FN_RUN] = "run",     [FN_EFFECT] = "effect", [FN_BEFORE] = "before",
                                               [FN_DONE] = "done",   [FN_ATTESTS] = "attests", [FN_FOLLOW] = "follow", [FN_IMAGES] = "images", [FN_HOLDS] = "holds",
                                               [FN_NEVER] = "never", [FN_FINALLY] = "finally", [FN_WHEN] = "when", [FN_APPLIES] = "applies", [FN_CALL] = "call",
                                               [FN_REFUSES] = "refuses", [FN_PUT_BACK] = "put_back", [FN_PREVIEW] = "preview",
                                               [FN_DISCARDS] = "discards", [FN_PROGRAMS] = "programs"};
    return keys[fn];
}

bool def_fn_allowed(enum def_kind kind, enum def_fn fn) {
    return kinds[kind].fns >> fn & 1;
}

const struct val *def_value(struct arena *a, const struct val *entry, const struct val *v) {
    const char *type = val_get_str(entry, "type", "any");
    if (val_is(v, VAL_MAP) && !val_len(v) && !strcmp(type, "list"))
        return val_list_new(a);
    if (val_is(v, VAL_LIST) && !val_len(v) && !strcmp(type, "map"))
        return val_map_new(a);
    return v;
}

/* --- checking --- */

enum { max_depth = 12 }; /* maximum number of names in the path of a key */

struct decl {
    struct arena *a;
    const struct source *src;
    struct err *err;
    const char *path[max_depth];
    size_t n;
    bool marked; /* true: find the positions of keys, see decl_check */
};

/* Returns a copy of v for schema_check. In the copy, v and its direct entries have positions. */
static const struct val *at_key(struct decl *d, const struct val *v) {
    if (!d->marked || !v)
        return v;
    const struct mark at = d->n ? scan_key_mark(d->src, d->path, d->n) : mark_whole(d->src);
    if (v->kind != VAL_MAP)
        return val_marked(d->a, v, at);
    struct val *m = val_map_new(d->a);
    for (size_t i = 0; i < v->map.n && d->n < max_depth; i++) {
        d->path[d->n] = v->map.pairs[i].key;
        const struct mark key = scan_key_mark(d->src, d->path, d->n + 1);
        val_map_set_marked(d->a, m, v->map.pairs[i].key, key, val_marked(d->a, v->map.pairs[i].val, key));
    }
    return val_marked(d->a, m, at);
}

/* Returns a copy of the entry, and omits the keys that have no effect. Version 0.1.0 accepted the keys of schemas in inputs, and the keys of inputs in schemas.
 * So these keys cause only advice, not errors. */
static const struct val *without_idle(struct decl *d, const struct val *entry, const struct field *fields, const char *what) {
    const struct field *others = fields == schema_fields ? declared_input_fields : schema_fields;
    struct val *m = val_map_new(d->a);
    for (size_t i = 0; i < entry->map.n; i++) {
        const struct val_pair *p = &entry->map.pairs[i];
        if (fields != setting_fields && !field_named(fields, p->key) && field_named(others, p->key))
            err_advise(d->err, p->mark, "no-effect", "'%s' has no effect in %s", p->key, what);
        else
            val_map_set_marked(d->a, m, p->key, p->mark, p->val);
    }
    return val_marked(d->a, m, entry->mark);
}

static bool check_entry(struct decl *d, const struct val *entry, const struct field *fields, const char *what);

static bool check_entries(struct decl *d, const struct val *map, const char *key, const struct field *fields, const char *what) {
    bool ok = true;
    if (!map || map->kind != VAL_MAP || d->n + 2 >= max_depth)
        return true; /* schema_check has checked the type. Entries deeper than max_depth are not checked */
    d->path[d->n++] = key;
    for (size_t i = 0; i < map->map.n; i++) {
        d->path[d->n++] = map->map.pairs[i].key;
        ok = check_entry(d, map->map.pairs[i].val, fields, arena_printf(d->a, "%s '%s'", what, map->map.pairs[i].key)) && ok;
        d->n--;
    }
    d->n--;
    return ok;
}

static bool check_entry(struct decl *d, const struct val *entry, const struct field *fields, const char *what) {
    const struct val *marked = at_key(d, entry);
    if (!val_is(entry, VAL_MAP)) {
        struct diag *x = err_add(d->err, marked->mark, "wrong-type", "%s must be a map, not %s", what, val_kind_name(entry->kind));
        if (val_cstr(entry) && field_named(value_types, val_cstr(entry)))
            diag_hint(d->err, x, "write { type = \"%s\" }", val_cstr(entry));
        return false;
    }
    if (!schema_check(without_idle(d, marked, fields, what), fields, NULL, what, d->err))
        return false;
    const char *const nested = fields == schema_fields ? "the schema of" : "the key";
    bool ok = check_entries(d, val_get(entry, "keys"), "keys", fields, nested);
    const char *below[] = {"of", "items"};
    for (size_t i = 0; i < 2; i++) {
        const struct val *v = val_get(entry, below[i]);
        if (!v || v->kind != VAL_MAP || d->n + 1 >= max_depth)
            continue;
        d->path[d->n++] = below[i];
        ok = check_entry(d, v, fields, arena_printf(d->a, "'%s' of %s", below[i], what)) && ok;
        d->n--;
    }
    return ok;
}

/* `describe` can contain inputs as ${NAME}. Reports placeholders of other forms, because quorate would print them unchanged or as an empty text. */
static void check_describe(struct decl *d, const struct val *decl) {
    static const char *const key = "describe";
    const struct val *inputs = val_get(decl, "inputs");
    const char *text = val_get_str(decl, key, "");
    const struct mark at = d->marked ? scan_key_mark(d->src, &key, 1) : mark_none();
    const char **names = arena_array(d->a, const char *, val_len(inputs) + 1);
    for (size_t i = 0; i < val_len(inputs); i++)
        names[i] = inputs->map.pairs[i].key;
    for (const char *open = strchr(text, '{'), *close; open && (close = strchr(open, '}')); open = strchr(close, '{')) {
        const bool dollar = open > text && open[-1] == '$';
        const char *name = arena_strndup(d->a, open + 1, (size_t)(close - open - 1));
        bool known = *name;
        for (const char *one = open + 1; one < close; one += strcspn(one, "|}") + 1) /* ${A|B} is the first given input */
            known &= val_get(inputs, arena_strndup(d->a, one, strcspn(one, "|}"))) != NULL;
        if (dollar && *name == '{')
            diag_hint(d->err, err_advise(d->err, at, "bad-describe", "'describe' cannot contain ${{ … }}"), "write ${NAME} with the name of an input");
        else if (dollar && !known)
            diag_keys(d->err, err_advise(d->err, at, "bad-describe", "'describe' contains ${%s}, which is not an input", name), name, names, val_len(inputs));
        else if (!dollar && known)
            diag_hint(d->err, err_advise(d->err, at, "bad-describe", "quorate does not replace {%s} in 'describe' with the input's value", name),
                      "write ${%s}", name);
    }
}

static bool check_targets(struct decl *d, const struct val *decl) {
    static const char *const key = "targets";
    const struct val *targets = val_get(decl, key);
    for (size_t i = 0; i < val_len(targets); i++) {
        const char *name = val_cstr(val_at(targets, i));
        if (!name || !(val_get(val_get(decl, "inputs"), name) || val_get(val_get(decl, "outputs"), name))) {
            err_add(d->err, d->marked ? scan_key_mark(d->src, &key, 1) : mark_none(), "bad-target",
                "'targets' must list names of inputs or outputs");
            return false;
        }
    }
    return true;
}

static bool check_all(struct decl *d, enum def_kind kind, const struct val *decl) {
    const char *what = arena_printf(d->a, "%s %s", def_kind_article(kind), kinds[kind].name);
    bool ok = schema_check(at_key(d, decl), kinds[kind].fields, NULL, what, d->err);
    ok = check_entries(d, val_get(decl, "inputs"), "inputs", declared_input_fields, "the input") && ok;
    ok = check_entries(d, val_get(decl, "outputs"), "outputs", schema_fields, "the output") && ok;
    ok = check_entries(d, val_get(decl, "site"), "site", setting_fields, "the key") && ok;
    const struct val *schema = val_get(decl, "schema");
    if (schema && schema->kind == VAL_MAP) {
        d->path[d->n++] = "schema";
        ok = check_entry(d, schema, schema_fields, "the schema") && ok;
        d->n--;
    }
    if (kind == DEF_ACTION && ok)
        check_describe(d, decl);
    return ok && check_targets(d, decl);
}

bool decl_check(struct arena *a, enum def_kind kind, const struct val *decl, const struct source *src, struct err *err) {
    /* The first check has no positions, because finding a position needs a scan of the file for each key. If the first check finds a problem, a
     * second check adds the positions. */
    struct decl quiet = {.a = a, .src = src, .err = err_new(a)};
    quiet.err->advice = true;
    if (check_all(&quiet, kind, decl) && !quiet.err->nwarnings)
        return true;
    struct decl loud = {.a = a, .src = src, .err = err, .marked = true};
    return check_all(&loud, kind, decl);
}
