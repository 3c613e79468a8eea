#include "plan/saved.h"

#include "plan/attest.h"
#include "plan/discard.h"
#include "plan/pinned.h"
#include "plan/shown.h"
#include "base/map.h"
#include "value/json.h"
#include "value/redacted.h"
#include "value/schema.h"

#include <stdlib.h>
#include <string.h>

enum { shown_value = 60 }; /* the maximum number of bytes of a value that are shown */

/* ---- the document ---- */

static const struct field runbook_in[] = {{"name", F_STRING, true, "the name of the runbook", NULL, NULL},
                                          {"asked", F_STRING, true, "the name or the path that the operator gave for the runbook", NULL, NULL},
                                          {"version", F_STRING | F_NULL, false, "the version of the runbook", NULL, NULL},
                                          {"digest", F_STRING, true, "SHA-256 of the text", NULL, NULL},
                                          {"subs", F_MAP, true, "the runbooks that this runbook uses: name → SHA-256", NULL, NULL},
                                          {0}};
static const struct field library_in[] = {{"folders", F_LIST, true, "the folders in --library", NULL, NULL},
                                          {"files", F_MAP, true, "the files that were used: name → SHA-256", NULL, NULL},
                                          {"digest", F_STRING, true, "SHA-256 of all these files", NULL, NULL},
                                          {0}};
static const struct field site_in[] = {{"file", F_STRING, true, "the path of the site file", NULL, NULL},
                                       {"name", F_STRING, true, "the name of the site", NULL, NULL},
                                       {"digest", F_STRING, true, "SHA-256 of the text", NULL, NULL},
                                       {0}};
static const struct field git_in[] = {
    {"commit", F_STRING, true, "the commit of --rev, or HEAD of the work tree with the runbook or the site", NULL, NULL},
    {"clean", F_BOOL, true, "whether the runbook, the site and the library are committed", NULL, NULL},
    {"site", F_STRING, false, "the commit of the site's repository, if `commit` is another one", NULL, NULL},
    {"submodules", F_MAP, false, "the folder of each submodule with runbooks → its commit", NULL, NULL},
    {"rev", F_STRING, false, "the value of --rev", NULL, NULL},
    {0}};
static const struct field explore_in[] = {{"events", F_STRING, false, "the value of --events", NULL, NULL},
                                          {"max-states", F_STRING, false, "the value of --max-states", NULL, NULL},
                                          {"max-seconds", F_STRING, false, "the value of --max-seconds", NULL, NULL},
                                          {0}};
static const struct field line_in[] = {{"path", F_STRING, true, "the step instance", NULL, NULL},
                                       {"will", F_STRING, true, "whether the step runs", NULL, NULL},
                                       {"known", F_STRING, true, "how reliable the prediction is", NULL, NULL},
                                       {"title", F_STRING, false, "the title of the step", NULL, NULL},
                                       {"why", F_STRING, false, "an explanation", NULL, NULL},
                                       {"with", F_ANY, false, "the inputs of the step", NULL, NULL},
                                       {"digest", F_STRING, false, "the SHA-256 of the file that the step reads", NULL, NULL},
                                       {"spare", F_MAP, false, "path → inputs, for alternatives, rescue steps and undo steps",
                                        NULL, NULL},
                                       {"values", F_MAP, false, "other values that the line shows: name → text", NULL, NULL},
                                       {"approve", F_STRING, false, "the question that the run asks before the step", NULL, NULL},
                                       {"destroys", F_STRING, false, "the data that the step destroys", NULL, NULL},
                                       {"attests", F_MAP, false, "member → why the member needs an attestation", NULL, NULL},
                                       {"discards", F_STRING, false, "the members whose data the step gives up", NULL, NULL},
                                       {0}};
static const struct field saved_in[] = {
    {"quorate-plan", F_STRING, true, "the version of the format", NULL, NULL},
    {"id", F_STRING, true, "the ID of the plan. A journal accepts each ID only once", NULL, NULL},
    {"quorate", F_STRING, true, "the version of quorate that made the plan", NULL, NULL},
    {"made", F_STRING, true, "when the plan was made", NULL, NULL},
    {"folder", F_STRING, true, "the working directory in which the plan was made", NULL, NULL},
    {"runbook", F_MAP, true, "the runbook", runbook_in, NULL},
    {"library", F_MAP, true, "the library", library_in, NULL},
    {"site", F_MAP, false, "the site", site_in, NULL},
    {"world", F_STRING, false, "the world file. With this key, the plan can only be rehearsed", NULL, NULL},
    {"git", F_MAP, false, "the commit of the runbook", git_in, NULL},
    {"inputs", F_MAP, true, "name → {value}, or {from} for a secret", NULL, NULL},
    {"attested", F_LIST, true, "the members that the operator has attested", NULL, NULL},
    {"discarded", F_LIST, false, "the members whose data the operator has given up", NULL, NULL},
    {"cluster", F_STRING, false, "the cluster of the runbook, as for --cluster", NULL, NULL},
    {"limit", F_LIST, false, "the nodes of --limit", NULL, NULL},
    {"scripts", F_MAP, false, "the files of the key `script`: RUNBOOK: FILE → SHA-256", NULL, NULL},
    {"files", F_MAP, false, "other files that steps copy or run, without a `digest`: path → SHA-256", NULL, NULL},
    {"accepted", F_LIST, true, "rules that may be broken, because the operator accepted the risk", NULL, NULL},
    {"explore", F_MAP, true, "the options that limited the exploration", explore_in, NULL},
    {"lines", F_LIST, true, "the steps", line_in, NULL},
    {"before", F_MAP, true, "the observed state, by part", NULL, NULL},
    {0}};
static const struct field given_in[] = {{"value", F_ANY, false, "the value of the input", NULL, NULL},
                                        {"from", F_STRING, false, "the source of the value", NULL, NULL},
                                        {"texts", F_ANY, false, "the texts of numbers such as 3.10 (val_texts)", NULL, NULL},
                                        {"bytes", F_ANY, false, "the texts that are not UTF-8 (val_bytes)", NULL, NULL},
                                        {0}};

static bool strings(const struct val *list, const char *what, struct err *err) {
    for (size_t i = 0; i < val_len(list); i++)
        if (!val_cstr(val_at(list, i))) {
            err_add(err, mark_none(), "bad-plan", "%s must be strings, but one is %s", what, val_kind_name(val_at(list, i)->kind));
            return false;
        }
    return true;
}

static bool digests(const struct val *map, const char *what, struct err *err) {
    for (size_t i = 0; i < val_len(map); i++)
        if (!val_cstr(map->map.pairs[i].val)) {
            err_add(err, mark_none(), "bad-plan", "the digest of the %s '%s' must be a string", what, map->map.pairs[i].key);
            return false;
        }
    return true;
}

static bool inputs_fit(const struct val *inputs, struct err *err) {
    bool ok = true;
    for (size_t i = 0; i < val_len(inputs); i++) {
        const struct val_pair *p = &inputs->map.pairs[i];
        ok &= schema_check(p->val, given_in, NULL, arena_printf(err->arena, "the input '%s'", p->key), err);
        if (ok && !val_get(p->val, "value") && !val_get(p->val, "from")) {
            err_add(err, mark_none(), "bad-plan", "the input '%s' has neither a value nor a source", p->key);
            ok = false;
        }
    }
    return ok;
}

/* Whether the ID has a valid form. quorate restricts the characters, because the ID appears on screens and in keys of the journal. */
static bool plain_id(const char *id) {
    return *id && strlen(id) <= 64 && strspn(id, "0123456789abcdefghijklmnopqrstuvwxyz-") == strlen(id);
}

bool saved_parse(const struct val *doc, struct saved *ret, struct err *err) {
    const char *format = val_is(doc, VAL_MAP) ? val_get_str(doc, "quorate-plan", NULL) : NULL;
    if (!format) {
        err_add(err, mark_none(), "bad-plan", "this is not a saved plan: the key 'quorate-plan' is missing");
        return false;
    }
    if (strcmp(format, "1.0") && strcmp(format, "1.1") && strcmp(format, SAVED_FORMAT)) {
        struct diag *d = err_add(err, mark_none(), "bad-plan",
                                 "the plan has the format '%s', but this version of quorate reads only 1.0 to " SAVED_FORMAT, format);
        diag_hint(err, d, "use the version of quorate that wrote the plan, or make a new plan");
        return false;
    }
    if (!schema_check(doc, saved_in, NULL, "the plan", err))
        return false;
    const struct saved s = {.doc = doc,
                            .id = val_get_str(doc, "id", ""),
                            .made = val_get_str(doc, "made", ""),
                            .version = val_get_str(doc, "quorate", ""),
                            .folder = val_get_str(doc, "folder", ""),
                            .runbook = val_get(doc, "runbook"),
                            .library = val_get(doc, "library"),
                            .site = val_get(doc, "site"),
                            .world = val_get_str(doc, "world", NULL),
                            .inputs = val_get(doc, "inputs"),
                            .attested = val_get(doc, "attested"),
                            .lines = val_get(doc, "lines"),
                            .before = val_get(doc, "before")};
    if (!strcmp(val_get_str(s.runbook, "asked", "-"), "-")) {
        err_add(err, mark_none(), "bad-plan", "the runbook of a saved plan cannot be standard input. Save the runbook in a file and make a new plan");
        return false;
    }
    if (!plain_id(s.id)) {
        err_add(err, mark_none(), "bad-plan", "'%s' is not the ID of a plan. An ID has 1 to 64 characters: a-z, 0-9 and '-'", s.id);
        return false;
    }
    if (!strings(s.attested, "the members in 'attested'", err) || !strings(val_get(doc, "accepted"), "the rules in 'accepted'", err) ||
        !strings(val_get(doc, "discarded"), "the members in 'discarded'", err) ||
        !strings(val_get(doc, "limit"), "the nodes in 'limit'", err) || !digests(val_get(doc, "scripts"), "script", err) ||
        !digests(val_get(doc, "files"), "file", err) ||
        !strings(val_get(s.library, "folders"), "the folders of the library", err) ||
        !digests(val_get(s.library, "files"), "library file", err) || !digests(val_get(s.runbook, "subs"), "runbook", err) ||
        !inputs_fit(s.inputs, err))
        return false;
    *ret = s;
    return true;
}

const struct val *saved_normal(struct arena *a, const struct val *v, const char *run_id) {
    struct buf b = BUF_INIT, plain = BUF_INIT;
    const struct val *out = NULL;
    const size_t len = strlen(run_id);
    json_print(redacted(a, v), JSON_COMPACT, &b);
    const char *from = b.data;
    for (const char *at = strstr(from, run_id); at; at = strstr(from, run_id)) {
        buf_add(&plain, from, (size_t)(at - from));
        buf_adds(&plain, PLAN_RUN_ID);
        from = at + len;
    }
    buf_adds(&plain, from);
    json_parse(a, "plan", plain.data, plain.len, &out, err_new(a));
    buf_done(&plain);
    buf_done(&b);
    return out ? out : val_null(); /* a value that is nested too deeply for json_parse becomes null in both plans */
}

const struct val *saved_lines(struct arena *a, const struct plan *p) {
    struct val *list = val_list_new(a);
    for (size_t i = 0; i < p->nlines; i++) {
        const struct plan_line *l = &p->lines[i];
        if (l->late)
            continue;
        struct val *m = val_map_new(a);
        val_map_set_text(a, m, "path", l->path);
        val_map_set_text(a, m, "will", will_name(l->will));
        val_map_set_text(a, m, "known", known_name(l->known));
        val_map_set_text(a, m, "title", l->title);
        val_map_set_text(a, m, "why", l->why);
        /* The lines inside a helper have the inputs that matter. So a group can become a helper in a later release. */
        if (l->with && !(l->step->sub && l->step->sub->helper && !l->arrival))
            val_map_set(a, m, "with", l->with);
        if (l->spare_inputs || l->undo_values)
            val_map_set(a, m, "spare", l->spare_inputs ? l->spare_inputs : l->undo_values);
        const struct val *texts = shown_texts(a, l);
        if (val_len(texts))
            val_map_set(a, m, "values", texts);
        val_map_set_text(a, m, "approve", pinned_question(l));
        val_map_set_text(a, m, "destroys", l->destroys);
        val_map_set_text(a, m, "digest", l->digest);
        val_map_set_text(a, m, "discards", val_len(l->discards) ? discards_word(a, l->discards) : NULL);
        if (val_len(l->attests))
            val_map_set(a, m, "attests", attest_reasons(a, l->attests));
        val_list_add(a, list, m);
    }
    return list;
}

static void add_subs(struct arena *a, const struct runbook *rb, struct val *out) {
    for (size_t i = 0; i < rb->nall; i++) {
        const struct runbook *sub = rb->all[i]->sub;
        if (!sub || val_get(out, sub->name))
            continue;
        val_map_set(a, out, sub->name, val_str(a, sub->digest));
        add_subs(a, sub, out);
    }
}

const struct val *saved_subs(struct arena *a, const struct runbook *rb) {
    struct val *m = val_map_new(a);
    add_subs(a, rb, m);
    return m;
}

/* ---- lines ---- */

/* The members that need an attestation and are not in `attested`: "node2, node3"; or NULL. */
static const char *members(struct arena *a, const struct val *line, const struct val *attested) {
    const struct val *m = val_get(line, "attests");
    const char *s = NULL;
    for (size_t i = 0; i < val_len(m); i++)
        if (!names_has(attested, m->map.pairs[i].key))
            s = s ? arena_printf(a, "%s, %s", s, m->map.pairs[i].key) : m->map.pairs[i].key;
    return s;
}

static bool same_text(const char *a, const char *b) {
    return a && b ? !strcmp(a, b) : a == b;
}

static const char *text_at(const struct val *line, const char *key) {
    return val_get_str(line, key, NULL);
}

static bool same_with(const struct val *a, const struct val *b) {
    return (val_is_null(a) && val_is_null(b)) || (a && b && val_equal(a, b));
}

/* Whether the inputs of a line are the same. Ignores inputs that only the new plan has. A newer library has added these inputs to the action. These inputs
 * have their default values, because the runbook has not changed. */
static bool same_inputs(const struct val *then, const struct val *now) {
    if (!val_is(then, VAL_MAP) || !val_is(now, VAL_MAP))
        return same_with(then, now);
    for (size_t i = 0; i < val_len(then); i++)
        if (!same_with(then->map.pairs[i].val, val_get(now, then->map.pairs[i].key)))
            return false;
    return true;
}

/* Returns the path of a step whose inputs differ, among the spare steps of two lines; or NULL. Format 1.0 lacks these inputs. */
static const char *spare_difference(const struct val *then, const struct val *now) {
    const struct val *old = val_get(then, "spare"), *new = val_get(now, "spare");
    for (size_t i = 0; new && i < val_len(old); i++)
        if (!same_inputs(old->map.pairs[i].val, val_get(new, old->map.pairs[i].key)))
            return old->map.pairs[i].key;
    for (size_t i = 0; old && i < val_len(new); i++)
        if (!val_get(old, new->map.pairs[i].key))
            return new->map.pairs[i].key;
    return NULL;
}

/* Format 1.0 lacks the question. */
static bool same_question(const struct val *then, const struct val *now) {
    return !text_at(then, "approve") || !text_at(now, "approve") || same_text(text_at(then, "approve"), text_at(now, "approve"));
}

static bool same_values(const struct val *then, const struct val *now) {
    return !val_get(then, "values") || !val_get(now, "values") || val_equal(val_get(then, "values"), val_get(now, "values"));
}

static bool same_line(struct arena *a, const struct val *then, const struct val *now, const struct val *attested) {
    return same_text(text_at(then, "path"), text_at(now, "path")) && same_text(text_at(then, "will"), text_at(now, "will")) &&
           same_text(text_at(then, "destroys"), text_at(now, "destroys")) && same_inputs(val_get(then, "with"), val_get(now, "with")) &&
           same_text(members(a, then, attested), members(a, now, attested)) && !spare_difference(then, now) &&
           same_text(text_at(then, "digest"), text_at(now, "digest")) && same_question(then, now) &&
           same_text(text_at(then, "discards"), text_at(now, "discards")) && same_values(then, now);
}

const char *saved_value_text(struct arena *a, const struct val *v) {
    struct buf b = BUF_INIT;
    if (val_unknown_provider(v))
        buf_printf(&b, "(not known yet: %s)", val_unknown_provider(v));
    else if (val_unobserved_why(v))
        buf_printf(&b, "(not observed: %s)", val_unobserved_why(v));
    else if (val_is(v, VAL_STRING) && !v->string.len)
        buf_adds(&b, "\"\"");
    else
        val_show(v, &b, shown_value);
    const char *s = arena_strndup(a, b.data, b.len);
    buf_done(&b);
    return s;
}

/* Lists the inputs in `with` that differ from those in `others`. */
static const char *with_text(struct arena *a, const struct val *with, const struct val *others) {
    const char *s = "";
    if (!val_is(with, VAL_MAP) || !val_is(others, VAL_MAP))
        return with ? arena_printf(a, "with %s", saved_value_text(a, with)) : "";
    for (size_t i = 0; i < val_len(with); i++) {
        const struct val_pair *p = &with->map.pairs[i];
        if (!same_with(p->val, val_get(others, p->key)))
            s = arena_printf(a, "%s%s%s: %s", s, *s ? ", " : "", p->key, saved_value_text(a, p->val));
    }
    return s;
}

static const char *spare_text(struct arena *a, const struct val *line, const struct val *other) {
    const char *path = spare_difference(line, other);
    const struct val *with = val_get(val_get(line, "spare"), path);
    const char *text = with ? with_text(a, with, val_get(val_get(other, "spare"), path)) : "does not run";
    return same_text(path, text_at(line, "path")) ? text : arena_printf(a, "%s: %s", path, text);
}

/* A line as text. If both plans have the line, the text shows how this line differs from the line in the other plan. */
static const char *line_text(struct arena *a, const struct val *line, const struct val *other, const struct val *attested) {
    const char *will = val_get_str(line, "will", "?"), *why = text_at(line, "why"), *detail = why ? why : val_get_str(line, "title", "");
    if (other && same_text(text_at(line, "will"), text_at(other, "will"))) {
        const char *mine = members(a, line, attested);
        if (!same_with(val_get(line, "with"), val_get(other, "with")))
            detail = with_text(a, val_get(line, "with"), val_get(other, "with"));
        else if (spare_difference(line, other))
            detail = spare_text(a, line, other);
        else if (!same_text(text_at(line, "destroys"), text_at(other, "destroys")))
            detail = arena_printf(a, "destroys %s", val_get_str(line, "destroys", "nothing"));
        else if (!same_text(text_at(line, "digest"), text_at(other, "digest")))
            detail = arena_printf(a, "reads a file with the SHA-256 %s", val_get_str(line, "digest", "(none)"));
        else if (!same_text(text_at(line, "discards"), text_at(other, "discards")))
            detail = arena_printf(a, "gives up the data of %s", val_get_str(line, "discards", "no member"));
        else if (!same_values(line, other))
            detail = with_text(a, val_get(line, "values"), val_get(other, "values"));
        else if (!same_question(line, other))
            detail = arena_printf(a, "asks: %s", text_at(line, "approve"));
        else if (!same_text(mine, members(a, other, attested)))
            detail = arena_printf(a, "needs attestations: %s", mine ? mine : "none");
    }
    return arena_printf(a, "%-9s %s", will, detail);
}

/* Makes a unique key for each line from a counter and the path. The counter is the number of earlier lines with the same path. Several lines can have the
 * same path, because secrets in a path are masked: "a[***]". */
static const char **line_keys(struct arena *a, const struct val *lines) {
    const char **keys = arena_array(a, const char *, val_len(lines) + 1);
    struct map *last = map_new(a);
    for (size_t i = 0; i < val_len(lines); i++) {
        const char *path = val_get_str(val_at(lines, i), "path", "");
        const char *before = map_get(last, path);
        keys[i] = arena_printf(a, "%lu %s", before ? strtoul(before, NULL, 10) + 1 : 0, path);
        map_put(last, path, (void *)(uintptr_t)keys[i]);
    }
    return keys;
}

static struct map *by_key(struct arena *a, const struct val *lines, const char *const *keys) {
    struct map *m = map_new(a);
    for (size_t i = 0; i < val_len(lines); i++)
        map_put(m, keys[i], (void *)(uintptr_t)val_at(lines, i));
    return m;
}

size_t saved_changes(struct arena *a, const struct val *then, const struct val *now, const struct val *attested,
                     const struct saved_change **ret) {
    const char **then_keys = line_keys(a, then), **now_keys = line_keys(a, now);
    struct map *before = by_key(a, then, then_keys), *after = by_key(a, now, now_keys);
    struct saved_change *out = arena_array(a, struct saved_change, val_len(then) + val_len(now) + 1);
    size_t n = 0;
    for (size_t i = 0; i < val_len(then); i++) {
        const struct val *line = val_at(then, i), *other = map_get(after, then_keys[i]);
        if (!other || !same_line(a, line, other, attested))
            out[n++] = (struct saved_change){val_get_str(line, "path", ""), line_text(a, line, other, attested),
                                             other ? line_text(a, other, line, attested) : NULL};
    }
    for (size_t i = 0; i < val_len(now); i++) {
        const struct val *line = val_at(now, i);
        if (!map_get(before, now_keys[i]))
            out[n++] = (struct saved_change){val_get_str(line, "path", ""), NULL, line_text(a, line, NULL, attested)};
    }
    /* if all lines are the same, their order can still differ */
    for (size_t i = 0; !n && i < val_len(then) && i < val_len(now); i++) {
        const struct val *x = val_at(then, i), *y = val_at(now, i);
        if (!same_line(a, x, y, attested))
            out[n++] = (struct saved_change){val_get_str(x, "path", ""), arena_printf(a, "runs before %s", val_get_str(y, "path", "")),
                                             arena_printf(a, "runs after %s", val_get_str(y, "path", ""))};
    }
    *ret = out;
    return n;
}

/* ---- plans of an earlier release ---- */

static bool will_is(const struct val *line, enum will will) {
    return same_text(text_at(line, "will"), will_name(will));
}

/* Returns a line without the details that releases can word or predict differently, or NULL if the step does nothing. */
static const struct val *essence(struct arena *a, const struct val *line) {
    if (will_is(line, WILL_SKIP) || will_is(line, WILL_ALREADY) || will_is(line, WILL_NOT) || will_is(line, WILL_EACH))
        return NULL;
    if (val_get(line, "approve"))
        line = val_map_with(a, line, "approve", val_null());
    if (will_is(line, WILL_TIME_OUT))
        line = val_map_with(a, line, "will", val_str(a, will_name(WILL_WAIT)));
    return val_get(line, "destroys") ? val_map_with(a, line, "destroys", val_str(a, "data")) : line;
}

void saved_lines_across_releases(struct arena *a, const struct val **then, const struct val **now) {
    struct val *old = val_list_new(a), *new = val_list_new(a);
    struct map *paths = map_new(a);
    for (size_t i = 0; i < val_len(*then); i++) {
        const struct val *line = essence(a, val_at(*then, i));
        if (line) {
            val_list_add(a, old, line);
            map_put(paths, val_get_str(line, "path", ""), (void *)(uintptr_t)line);
        }
    }
    for (size_t i = 0; i < val_len(*now); i++) {
        const struct val *line = essence(a, val_at(*now, i));
        const struct val *earlier = map_get(paths, val_get_str(line, "path", ""));
        if (val_get(earlier, "destroys")) /* an earlier release can name a loss that this release rules out */
            line = val_map_with(a, line, "destroys", val_get(earlier, "destroys"));
        if (line && (earlier || val_get(line, "with") || !will_is(line, WILL_WAIT)))
            val_list_add(a, new, line);
    }
    *then = old;
    *now = new;
}
