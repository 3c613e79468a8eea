#include "runbook/drill.h"

#include "runbook/site/system.h"
#include "value/file.h"
#include "value/yaml.h"

#include <string.h>

static const size_t max_drill = 4 << 20; /* bytes */

static const struct field expect_fields[] = {
    {"exit", F_INT, false, "The exit status of the run. Default: 0.", NULL, NULL},
    {"within", F_DURATION, false, "The longest time to recovery. It does not apply to a run with crashes.", NULL, NULL},
    {"message", F_STRING, false, "A text in the last line of the run, or in the refusal.", NULL, NULL},
    {"order", F_LIST, false, "Steps that begin in this order. Other steps can run between them.", NULL, NULL},
    {"never", F_LIST, false, "Steps that must not begin.", NULL, NULL},
    {0},
};

static const struct field case_fields[] = {
    {"name", F_STRING, true, "The fault, such as 'the primary crashes'.", NULL, NULL},
    {"if", F_EXPR, false, "The drill skips the case unless this is true on the healthy site.", NULL, NULL},
    {"vars", F_MAP, false, "Values that are computed once, on the healthy site. They cannot be secrets.", NULL, NULL},
    {"break", F_LIST, false, "Steps that write data and cause the fault. The rules of clusters do not apply to them. "
                             "`uses: drill.power_off` and `uses: drill.power_on` take `node`.", NULL, NULL},
    {"follow", F_BOOL, false, "true: run what diagnose advises, until no fault is left.", NULL, NULL},
    {"inputs", F_MAP | F_TEMPLATE, false, "Inputs of the runbook. With `follow`, of each runbook that has them.", NULL, NULL},
    {"attest", F_LIST | F_TEMPLATE, false, "As --attest. An item can be a list.", NULL, NULL},
    {"discard", F_LIST | F_TEMPLATE, false, "As --discard. An item can be a list.", NULL, NULL},
    {"answer", F_MAP, false, "Values for prompts: STEP → value.", NULL, NULL},
    {"works", F_LIST, false, "Steps that try a client's work once, such as a write. The drill repeats them beside the run. "
                             "Their first success ends the time to recovery. Default: this time ends with the run.", NULL, NULL},
    {"expect", F_MAP, false, "The expected result. Default: the run succeeds.", expect_fields, NULL},
    {"verify", F_LIST, true, "Steps that must succeed afterwards. Use the system's own client.", NULL, NULL},
    {0},
};

const struct field drill_fields[] = {
    {"runbook", F_STRING, false, "The runbook. Default: the name of this file without .drill.yaml.", NULL, NULL},
    {"description", F_STRING, false, "A description for people.", NULL, NULL},
    {"cases", F_LIST, true, "The cases.", case_fields, NULL},
    {0},
};

size_t drill_stem_len(const char *path) {
    static const char mark[] = ".drill";
    const char *ending = path_stem_len(path) ? strrchr(path, '.') : path;
    const size_t len = (size_t)(ending - path), n = sizeof mark - 1;
    return len > n && !strncmp(ending - n, mark, n) ? len - n : 0;
}

const char *drill_site_runbook(struct arena *a, const struct site *site, const char *key) {
    const char *name = site ? val_get_str(val_get(site->doc, "drills"), key, NULL) : NULL;
    return name && path_stem_len(name) ? path_join(a, site->dir, name) : name;
}

/* ---- the runbooks of a case ---- */

struct making {
    struct loader *ld;
    struct arena *arena;
    const struct drill_file *file;
    struct drill_case *kase;
    struct err *err;
};

/* Errors in a made value point to the case. */
static const struct val *at_case(const struct making *m, const struct val *v) {
    return val_marked(m->arena, v, m->kase->doc->mark);
}

static const struct val *with_key(const struct making *m, const struct val *map, const char *key, const struct val *v) {
    struct val *copy = val_map_new(m->arena);
    for (size_t i = 0; i < val_len(map); i++)
        val_map_set_marked(m->arena, copy, map->map.pairs[i].key, map->map.pairs[i].mark, map->map.pairs[i].val);
    if (v)
        val_map_set_marked(m->arena, copy, key, v->mark.src ? v->mark : m->kase->doc->mark, v->mark.src ? v : at_case(m, v));
    return at_case(m, copy);
}

static const struct val *list_of(const struct making *m, const struct val *item) {
    struct val *list = val_list_new(m->arena);
    val_list_add(m->arena, list, item);
    return at_case(m, list);
}

/* Returns the value of `uses` for drill.power_off or drill.power_on. If the site has no such runbook, returns NULL. */
static const struct val *find_power(const struct making *m, const struct val *step, const char *key) {
    const struct val *uses = val_get(step, "uses"), *with = val_get(step, "with");
    const char *runbook = drill_site_runbook(m->arena, m->ld->site, key);
    if (val_len(with) != 1 || !val_get(with, "node"))
        err_add(m->err, uses->mark, "missing-input", "%s needs the input 'node', and has no other input", val_cstr(uses));
    if (!runbook)
        m->kase->missing = key;
    return runbook ? val_marked(m->arena, val_printf(m->arena, "runbook:%s", runbook), uses->mark) : NULL;
}

/* A step whose runbook is missing never runs. It becomes a command, so that its other keys are still checked. */
static const struct val *replace_power(const struct making *m, const struct val *v) {
    struct arena *a = m->arena;
    if (!val_len(v))
        return v;
    const char *name = val_get_str(v, "uses", "");
    const bool is_power = !strcmp(name, "drill.power_off") || !strcmp(name, "drill.power_on");
    const struct val *uses = is_power ? find_power(m, v, strchr(name, '.') + 1) : NULL;
    struct val *copy = v->kind == VAL_LIST ? val_list_new(a) : val_map_new(a);
    for (size_t i = 0; i < val_len(v); i++) {
        const struct val_pair *p = v->kind == VAL_MAP ? &v->map.pairs[i] : NULL;
        if (!p)
            val_list_add(a, copy, replace_power(m, val_at(v, i)));
        else if (is_power && !strcmp(p->key, "uses"))
            val_map_set_marked(a, copy, uses ? "uses" : "shell", p->mark, uses ? uses : at_case(m, val_str(a, "false")));
        else if (is_power && !uses && !strcmp(p->key, "with"))
            val_map_set_marked(a, copy, "env", p->mark, p->val);
        else
            val_map_set_marked(a, copy, p->key, p->mark, replace_power(m, p->val));
    }
    return val_marked(a, copy, v->mark);
}

static const struct made_runbook *made_of(const struct making *m, const char *part, const struct val *doc) {
    struct made_runbook *made = arena_new_of(m->arena, struct made_runbook);
    *made = (struct made_runbook){.name = arena_printf(m->arena, "%s:%s", m->file->name, part), .src = m->file->src, .doc = doc};
    return made;
}

static const struct made_runbook *make_values(const struct making *m) {
    static const char *const keys[] = {"inputs", "attest", "discard", "answer"};
    const struct val *kase = m->kase->doc, *given = NULL, *condition = val_get(kase, "if");
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        given = with_key(m, given, keys[i], val_get(kase, keys[i]));
    const struct val *doc = with_key(m, NULL, "vars", with_key(m, val_get(kase, "vars"), DRILL_GIVEN, given));
    if (condition) {
        const struct val *check = with_key(m, with_key(m, NULL, "check", condition), "message", val_str(m->arena, "skipped"));
        doc = with_key(m, doc, "preconditions", list_of(m, check));
    }
    return made_of(m, "vars", with_key(m, doc, "steps", list_of(m, with_key(m, NULL, "sleep", val_str(m->arena, "1s")))));
}

/* The values arrive as an input, so that ${{ in a value stays text. */
static const struct made_runbook *make_steps(const struct making *m, const char *key) {
    struct arena *a = m->arena;
    const struct val *steps = val_get(m->kase->doc, key), *declared = val_get(m->kase->doc, "vars"), *vars = NULL;
    if (!val_len(steps))
        return NULL;
    for (size_t i = 0; i < val_len(declared); i++) {
        const struct val_pair *p = &declared->map.pairs[i];
        vars = with_key(m, vars, p->key, val_marked(a, val_printf(a, "${{ inputs." DRILL_INPUT "[\"%s\"] }}", p->key), p->mark));
    }
    const struct val *input = with_key(m, NULL, DRILL_INPUT, with_key(m, NULL, "type", val_str(a, "any")));
    const struct val *doc = with_key(m, with_key(m, NULL, "inputs", vars ? input : NULL), "vars", vars);
    return made_of(m, key, with_key(m, doc, "steps", replace_power(m, steps)));
}

static void check_names(const struct val *list, struct err *err) {
    for (size_t i = 0; i < val_len(list); i++)
        if (!val_cstr(val_at(list, i)))
            err_add(err, val_at(list, i)->mark, "wrong-type", "this list needs names of steps");
}

static void read_case(const struct making *m) {
    struct drill_case *k = m->kase;
    k->name = val_get_str(k->doc, "name", "");
    for (const struct drill_case *other = m->file->cases; other < k; other++)
        if (!strcmp(other->name, k->name))
            err_add(m->err, val_get(k->doc, "name")->mark, "duplicate-case", "two cases have this name");
    if (!val_len(val_get(k->doc, "verify")))
        err_add(m->err, val_get(k->doc, "verify")->mark, "no-steps", "'verify' needs a step that shows that the system works");
    check_names(val_get(val_get(k->doc, "expect"), "order"), m->err);
    check_names(val_get(val_get(k->doc, "expect"), "never"), m->err);
    const struct val *never = val_get(val_get(k->doc, "expect"), "never");
    if (never && val_get_bool(k->doc, "follow", false)) /* a misspelt name would always pass */
        err_add(m->err, never->mark, "misplaced-key", "'never' needs a known runbook, so it cannot be used with 'follow'");
    k->parts[DRILL_VALUES] = make_values(m);
    k->parts[DRILL_BREAK] = make_steps(m, "break");
    k->parts[DRILL_WORKS] = make_steps(m, "works");
    k->parts[DRILL_VERIFY] = make_steps(m, "verify");
}

/* ---- the file ---- */

bool drill_read(struct loader *ld, const char *name, struct drill_file *ret, struct err *err) {
    struct arena *a = ld->arena;
    const size_t errors = err->nerrors, stem = drill_stem_len(name);
    const struct val *doc;
    *ret = (struct drill_file){.name = stem ? arena_strndup(a, name, stem) : name, .word = name};
    if (stem)
        (void)file_read(a, name, NULL, max_drill, &ret->src, err);
    else
        ret->src = files_read(ld->files, arena_printf(a, "runbooks/%s.drill.yaml", name), err);
    if (!ret->src || !yaml_parse(a, ret->src, NULL, &doc, err) || !schema_check(doc, drill_fields, NULL, "the file", err))
        return false;
    const char *runbook = val_get_str(doc, "runbook", NULL);
    if (!runbook)
        runbook = stem ? path_yaml(a, ret->name) : name;
    else if (path_stem_len(runbook))
        runbook = path_join(a, path_dir(a, source_path(ret->src)), runbook);
    const struct val *cases = val_get(doc, "cases");
    if (!val_len(cases))
        err_add(err, cases->mark, "no-cases", "the drill has no cases");
    ret->cases = arena_array(a, struct drill_case, val_len(cases) + 1);
    for (; ret->ncases < val_len(cases); ret->ncases++) {
        struct drill_case *k = &ret->cases[ret->ncases];
        k->doc = val_at(cases, ret->ncases);
        read_case(&(struct making){.ld = ld, .arena = a, .file = ret, .kase = k, .err = err});
        if (!val_get_bool(k->doc, "follow", false))
            ret->runbook = runbook;
    }
    return err->nerrors == errors;
}

static void check_inputs(const struct runbook *rb, const struct val *inputs, struct arena *a, struct err *err) {
    const char **names = arena_array(a, const char *, rb->ninputs + 1);
    struct val *known = val_list_new(a);
    for (size_t i = 0; i < rb->ninputs; i++)
        val_list_add(a, known, val_str(a, names[i] = rb->inputs[i].name));
    for (size_t i = 0; val_is(inputs, VAL_MAP) && i < val_len(inputs); i++) {
        const struct val_pair *p = &inputs->map.pairs[i];
        if (!names_has(known, p->key))
            diag_keys(err, err_add(err, p->mark, "unknown-input", "%s has no input '%s'", rb->name, p->key), p->key, names,
                      rb->ninputs);
    }
}

bool drill_check(struct loader *ld, const struct drill_file *f, void (*fn)(const struct runbook *rb, struct err *err),
                 struct err *err) {
    const size_t errors = err->nerrors;
    const struct system *system = system_of_file(ld, f->src);
    const struct loader *base = system && !site_uses_system(ld->site, system->name) ? system_trial_loader(ld, system, err) : ld;
    if (!base)
        return false;
    struct loader own = *base;
    const struct runbook *rb = NULL, *part;
    own.cache = NULL;
    own.takes_any_cluster = true;
    if (f->runbook && !runbook_load(&own, f->runbook, mark_whole(f->src), &rb, err))
        return false;
    const bool advice = err->advice;
    err->advice = false; /* each part has all variables, and reads only some */
    for (const struct drill_case *k = f->cases; k < f->cases + f->ncases && err->nerrors == errors; k++) {
        if (rb && !val_get_bool(k->doc, "follow", false))
            check_inputs(rb, val_get(k->doc, "inputs"), ld->arena, err);
        for (enum drill_part p = 0; p < DRILL_PARTS && err->nerrors == errors; p++)
            if ((own.made = k->parts[p]) && runbook_load(&own, own.made->name, mark_none(), &part, err) && fn)
                fn(part, err);
    }
    err->advice = advice;
    return err->nerrors == errors;
}
