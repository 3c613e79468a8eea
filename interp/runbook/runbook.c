#include "runbook/load.h"

#include "base/sha256.h"
#include "runbook/drill.h"
#include "runbook/foreign.h"
#include "runbook/site/clusters.h"
#include "runbook/site/system.h"
#include "value/file.h"
#include "value/yaml.h"

#include <string.h>
#include <unistd.h>

static const size_t max_runbook = 4 << 20; /* bytes */

/* ---- finding the file ---- */

bool runbook_is_path(const char *name) {
    return !strcmp(name, "-") || path_stem_len(name);
}

/* Folders with runbooks can also contain test files and world files, which quorate recognizes by their names. For these files, returns a hint that explains how
 * to use them. Returns NULL for other files. */
static const char *beside(const char *name) {
    static const char *const tests[] = {".test.yaml", ".test.yml", ".test"};
    const size_t n = strlen(name);
    for (size_t i = 0; i < sizeof tests / sizeof *tests; i++)
        if (n > strlen(tests[i]) && !strcmp(name + n - strlen(tests[i]), tests[i]))
            return "quorate reads files with this name as test files. Use quorate test";
    if (drill_stem_len(name))
        return "quorate reads files with this name as drills. Use quorate drill";
    const char *slash = strrchr(name, '/');
    const size_t dir = slash ? (size_t)(slash - name) : 0;
    const bool world = dir >= 6 && !memcmp(slash - 6, "worlds", 6) && (dir == 6 || slash[-7] == '/');
    return world ? "quorate reads the files in a folder named 'worlds' as world files. Use quorate rehearse --world" : NULL;
}

size_t runbook_names(struct loader *ld, const char *const **ret) {
    const char *const *files;
    const size_t n = files_list(ld->files, "runbooks/", ".yaml", &files);
    const char **names = arena_array(ld->arena, const char *, n + 1);
    size_t k = 0;
    for (size_t i = 0; i < n; i++) {
        const char *name = files[i] + strlen("runbooks/");
        const size_t len = strlen(name) - strlen(".yaml");
        if (beside(name) || system_is_file(ld, files[i]))
            continue;
        names[k++] = arena_strndup(ld->arena, name, len);
    }
    *ret = names;
    return k;
}

static const struct source *find_text(struct loading *ld, struct mark at) {
    const struct source *src = ld->ld->kept ? map_get(ld->ld->kept, ld->name) : NULL;
    if (src)
        return src;
    if (beside(ld->name)) {
        struct diag *d = err_add(ld->err, at, "no-runbook", "quorate does not read '%s' as a runbook", ld->name);
        diag_hint(ld->err, d, "%s", beside(ld->name));
        return NULL;
    }
    if (runbook_is_path(ld->name) && !ld->outer && access(ld->name, F_OK)) { /* people type a library's runbook with its ending */
        const char *in_library = strncmp(ld->name, "runbooks/", 9) ? arena_printf(ld->arena, "runbooks/%s", ld->name) : ld->name;
        if (files_has(ld->ld->files, in_library))
            return files_read(ld->ld->files, in_library, ld->err);
    }
    if (runbook_is_path(ld->name) && ld->ld->read_file)
        return ld->ld->read_file(ld->ld->ud, ld->name, ld->err);
    if (runbook_is_path(ld->name))
        return file_read(ld->arena, ld->name, NULL, max_runbook, &src, ld->err) ? src : NULL;
    const char *file = arena_printf(ld->arena, "runbooks/%s.yaml", ld->name);
    if (files_has(ld->ld->files, file) && !system_is_file(ld->ld, file))
        return files_read(ld->ld->files, file, ld->err);
    const char *const *names;
    const size_t n = runbook_names(ld->ld, &names);
    struct diag *d = err_add(ld->err, at, "unknown-runbook", "there is no runbook '%s'", ld->name);
    diag_accepted(ld->err, d, ld->name, names, n);
    diag_note(ld->err, d, "the name of a runbook is its path below runbooks/. To use another file, give a path that ends in .yaml");
    return NULL;
}

/* ---- the sections of a runbook ---- */

static void read_inputs(struct loading *ld, const struct val *v) {
    struct runbook *rb = ld->rb;
    rb->inputs = arena_array(ld->arena, struct input, val_len(v) + 1);
    for (size_t i = 0; i < val_len(v); i++)
        (void)input_load(ld, &v->map.pairs[i], &rb->inputs[rb->ninputs++]);
}

static void read_state(struct loading *ld, const struct val *v) {
    struct runbook *rb = ld->rb;
    rb->parts = arena_array(ld->arena, struct part, val_len(v) + 1);
    for (size_t i = 0; i < val_len(v); i++) {
        const struct val_pair *p = &v->map.pairs[i];
        name_check(ld, p->mark, p->key, "the name of a part of the state");
        if (site_cluster(ld->ld->site, p->key)) {
            diag_hint(ld->err, err_add(ld->err, p->mark, "duplicate-state", "state.%s is a cluster of the site", p->key),
                      "remove this entry, because each runbook can read the cluster. Or give the entry another name");
            continue;
        }
        if (reading_is_meant(p->val)) {
            const bool ok = reading_load(ld, p, &rb->parts[rb->nparts]);
            rb->nparts += ok;
            ld->broken_parts |= !ok;
            continue;
        }
        if (!schema_check(p->val, state_fields, NULL, arena_printf(ld->arena, "state.%s", p->key), ld->err)) {
            ld->broken_parts = true;
            continue;
        }
        struct part part = {.name = p->key, .mark = p->mark, .hooks = val_get(rb->doc, "hooks")};
        const struct val *probe = val_get(p->val, "probe");
        part.probe = library_get(ld->ld->lib, val_cstr(probe), DEF_PROBE, probe->mark, ld->err);
        if (val_get(p->val, "with"))
            (void)tmpl_parse(ld->ld->sandbox, ld->arena, val_get(p->val, "with"), &part.with, ld->err);
        if (part.probe)
            with_check(ld, val_get(p->val, "with"), p->mark, part.probe, true);
        rb->parts[rb->nparts++] = part;
    }
}

void part_add(struct loading *ld, struct part part) {
    struct runbook *rb = ld->rb;
    struct part *parts = arena_array(ld->arena, struct part, rb->nparts + 1);
    if (rb->nparts)
        memcpy(parts, rb->parts, rb->nparts * sizeof *parts);
    parts[rb->nparts++] = part;
    rb->parts = parts;
}

void parts_add(struct loading *ld, const struct val *names, struct mark at) {
    struct runbook *rb = ld->rb;
    for (size_t i = 0; i < val_len(names); i++) {
        const char *name = val_cstr(val_at(names, i));
        if (!name || runbook_part(rb, name) || cluster_part_add(ld, name, at))
            continue;
        const struct def *probe = library_get(ld->ld->lib, arena_printf(ld->arena, "%s.cluster", name), DEF_PROBE, at, ld->err);
        part_add(ld, (struct part){.name = name, .mark = at, .hooks = val_get(rb->doc, "hooks"), .probe = probe});
    }
}

static void read_requires(struct loading *ld, const struct val *v) {
    struct runbook *rb = ld->rb;
    struct val *list = val_list_new(ld->arena);
    if (val_is(v, VAL_STRING)) {
        val_list_add(ld->arena, list, v);
        v = list;
    }
    rb->requires = arena_array(ld->arena, struct check, val_len(v) + 1);
    for (size_t i = 0; i < val_len(v); i++) {
        const struct val *name = val_at(v, i);
        if (!val_cstr(name)) {
            err_add(ld->err, name->mark, "wrong-type", "a capability must be a name such as db.quorum");
            continue;
        }
        const char *own = cluster_library_name(ld, name);
        const struct def *cap = own ? library_get(ld->ld->lib, own, DEF_CAPABILITY, name->mark, ld->err) : NULL;
        if (!cap) {
            ld->broken_parts = true;
            continue;
        }
        rb->requires[rb->nrequires++] = (struct check){.capability = cap, .mark = name->mark};
        parts_add(ld, val_get(cap->decl, "needs"), name->mark);
    }
}

/* The name and the version must each be one word, because they appear inside the lines of screens and journals. */
static void check_word(struct loading *ld, const char *key) {
    const struct val *v = val_get(ld->rb->doc, key);
    const char *s = v ? val_cstr(v) : "-", *end = s;
    while ((unsigned char)*end > ' ' && *end != 0x7f)
        end++;
    if (*end || end == s)
        err_add(ld->err, v->mark, "bad-name", "'%s' cannot be the %s: it must be one word", s,
                strcmp(key, "runbook") ? key : "name of a runbook");
}

/* The name becomes a part of a file name (store_lock_id). */
static void read_lock(struct loading *ld) {
    enum { longest = 60 };
    const struct val *v = val_get(ld->rb->doc, "lock");
    const char *name = val_cstr(v);
    if (!name)
        return;
    const size_t len = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
    if (len && len == v->string.len && len <= longest)
        ld->rb->lock = name;
    else
        diag_hint(ld->err, err_add(ld->err, v->mark, "bad-name", "'%s' cannot be the name of a lock", name),
                  "use up to %d letters, digits, '.', '_' and '-'. The name cannot have an expression", longest);
}

/* In a library folder, a runbook must have the name of its file, because quorate finds the file by this name. */
static void check_name(struct loading *ld) {
    const struct val *name = val_get(ld->rb->doc, "runbook");
    if (runbook_is_path(ld->name) || !strcmp(val_cstr(name), ld->name))
        return;
    struct diag *d = err_add(ld->err, name->mark, "wrong-name", "the runbook in runbooks/%s.yaml is named '%s', but must have the name of its file",
                             ld->name, val_cstr(name));
    diag_hint(ld->err, d, "use %s, or move the file to runbooks/%s.yaml", ld->name, val_cstr(name));
}

/* ---- the whole file ---- */

static bool recursion(struct loading *ld, struct mark at) {
    for (const struct loading *o = ld->outer; o; o = o->outer)
        if (!strcmp(o->name, ld->name) || (o->rb && o->rb->name && !strcmp(o->rb->name, ld->name))) {
            struct buf b = BUF_INIT;
            buf_adds(&b, ld->name);
            for (const struct loading *k = ld->outer; k; k = k->outer) {
                buf_printf(&b, " <- %s", k->rb && k->rb->name ? k->rb->name : k->name);
                if (k == o)
                    break;
            }
            err_add(ld->err, at, "recursion", "the runbook '%s' would run itself: %s", ld->name, b.data);
            buf_done(&b);
            return true;
        }
    return false;
}

/* The name of a runbook without the key `runbook`: its path below runbooks/, or else the name of its file. Spaces become "-". */
static const char *name_from_path(struct loading *ld) {
    const char *path = ld->name, *below = strstr(path, "runbooks/"), *slash = strrchr(path, '/');
    if (!path_stem_len(path))
        return strcmp(path, "-") ? path : "stdin";
    const char *start = below && (below == path || below[-1] == '/') ? below + strlen("runbooks/") : slash ? slash + 1 : path;
    char *name = arena_strndup(ld->arena, start, (size_t)(strrchr(path, '.') - start));
    for (char *c = name; *c; c++)
        if ((unsigned char)*c <= ' ')
            *c = '-';
    return name;
}

static void read_whole(struct loading *ld, const struct val *doc, struct mark at) {
    struct runbook *rb = ld->rb;
    rb->doc = doc;
    rb->name = val_get_str(doc, "runbook", NULL);
    rb->version = val_get_str(doc, "version", NULL);
    rb->title = val_cstr(val_one_line(ld->arena, val_get(doc, "title")));
    rb->description = val_get_str(doc, "description", NULL);
    rb->source = val_get(doc, "source");
    rb->routine = val_get_bool(doc, "routine", false);
    rb->helper = val_get_bool(doc, "helper", false);
    read_lock(ld);
    check_word(ld, "runbook");
    check_word(ld, "version");
    if (rb->name)
        check_name(ld);
    else
        rb->name = name_from_path(ld);
    hooks_check(ld);
    read_inputs(ld, val_get(doc, "inputs"));
    rb->vars = vars_load(ld, val_get(doc, "vars"));
    read_state(ld, val_get(doc, "state"));
    if (!cluster_begin(ld, at))
        return;
    /* A machine has many applications, and cron starts their backups at the same time. */
    if (rb->lock && rb->cluster && rb->cluster->is_solo)
        rb->lock = arena_printf(ld->arena, "%s.%.40s", rb->lock, rb->cluster->name);
    read_requires(ld, val_get(doc, "requires"));
    preconditions_load(ld, val_get(doc, "preconditions"));
    rb->root = arena_new_of(ld->arena, struct step);
    *rb->root = (struct step){.id = "", .kind = STEP_GROUP, .in = rb};
    if (!ld->head) {
        checks_load(ld, val_get(doc, "postconditions"), &rb->post, &rb->npost);
        group_load(ld, doc, NULL, rb->root);
        programs_load(ld);
        readings_check(ld);
        hooks_check_use(ld);
    }
    graph_load(ld);
    refs_check(ld);
    check_binding_cycles(ld);
}

static bool types_fit(struct loading *ld, const struct val *doc) {
    static const struct {
        const char *key;
        enum val_kind kind;
    } shapes[] = {{"inputs", VAL_MAP}, {"state", VAL_MAP}, {"steps", VAL_LIST}, {"preconditions", VAL_LIST}, {"postconditions", VAL_LIST}};
    /* the check continues after errors such as unknown keys. The check stops if a key in `shapes` or `texts` has a value of the wrong type */
    (void)schema_check(doc, runbook_fields, runbook_aliases, "the runbook", ld->err);
    if (!val_is(doc, VAL_MAP))
        return false;
    for (size_t i = 0; i < sizeof shapes / sizeof *shapes; i++)
        if (val_get(doc, shapes[i].key) && !val_is(val_get(doc, shapes[i].key), shapes[i].kind))
            return false;
    static const char *const texts[] = {"runbook", "version", "title", "description"};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        if (val_get(doc, texts[i]) && !val_cstr(val_get(doc, texts[i])))
            return false;
    return true;
}

static const char *cache_key(struct arena *a, const char *name, const char *cluster) {
    return cluster ? arena_printf(a, "%s\n%s", name, cluster) : name;
}

/* ld: has the loader, the errors, the name, and what the caller knows about the use of the runbook. */
static bool load(struct loading ld, struct mark at, const struct runbook **ret) {
    struct loader *l = ld.ld;
    struct err *err = ld.err;
    const struct loading *outer = ld.outer;
    const char *name = ld.name, *key = cache_key(l->arena, name, ld.wanted);
    const size_t errors = err->nerrors;
    ld.arena = l->arena;
    ld.ids = map_new(l->arena);
    ld.advised = map_new(l->arena);
    ld.loaded = outer ? outer->loaded : map_new(l->arena);
    if (recursion(&ld, at))
        return false;
    void *before = map_get(ld.loaded, key);
    if (before) { /* read a runbook only once, and report its errors only once */
        if (before != ld.loaded)
            *ret = before;
        return before != ld.loaded;
    }
    map_put(ld.loaded, key, ld.loaded);
    const struct diag *since = err->last;
    const struct made_runbook *made = l->made && !strcmp(l->made->name, name) ? l->made : NULL;
    const struct source *src = made ? made->src : find_text(&ld, at);
    const struct val *doc = made ? made->doc : NULL;
    if (!src || (!made && !yaml_parse(l->arena, src, NULL, &doc, err))) {
        if (src && outer)
            err_while(err, since, "while loading the runbook %s, which is used in %s:%u", name, at.src->name, at.line);
        return false;
    }
    ld.rb = arena_new_of(l->arena, struct runbook);
    ld.rb->src = src;
    ld.rb->is_shipped = files_has_embedded(l->files, src);
    sha256_hex(src->text, src->len, ld.rb->digest);
    if (types_fit(&ld, doc))
        read_whole(&ld, doc, at);
    uses_check_expansion(&ld);
    foreign_explain(&ld, doc, since);
    if (err->nerrors != errors) {
        if (outer)
            err_while(err, since, "while loading the runbook %s, which is used in %s:%u", name, at.src->name, at.line);
        return false;
    }
    map_put(ld.loaded, key, ld.rb);
    *ret = ld.rb;
    return true;
}

bool runbook_load_in(const struct loading *outer, const char *name, const char *cluster, struct mark at,
                     const struct runbook **ret) {
    const char *inherited = outer->is_in_system && outer->rb->cluster ? outer->rb->cluster->name : outer->wanted;
    return load((struct loading){.ld = outer->ld, .err = outer->err, .outer = outer, .name = name,
                                 .wanted = cluster ? cluster : inherited, .is_cluster_named = cluster != NULL}, at, ret);
}

static bool load_outermost(struct loader *ld, const char *name, struct mark at, bool head, const struct runbook **ret,
                           struct err *err) {
    const char *key = cache_key(ld->arena, name, ld->cluster);
    const struct runbook *rb = ld->cache ? map_get(ld->cache, key) : NULL;
    if (!rb && !load((struct loading){.ld = ld, .err = err, .name = name, .head = head, .wanted = ld->cluster,
                                      .is_cluster_named = true}, at, &rb))
        return false;
    if (ld->cache && !head && !ld->takes_any_cluster && strcmp(name, "-") != 0)
        map_put(ld->cache, key, (void *)(uintptr_t)rb);
    *ret = rb;
    return true;
}

bool runbook_load_head(struct loader *ld, const char *name, struct mark at, const struct runbook **ret, struct err *err) {
    return load_outermost(ld, name, at, true, ret, err);
}

bool runbook_load(struct loader *ld, const char *name, struct mark at, const struct runbook **ret, struct err *err) {
    return load_outermost(ld, name, at, false, ret, err);
}

/* ---- queries about a runbook ---- */

const struct part *runbook_part(const struct runbook *rb, const char *name) {
    for (size_t i = 0; i < rb->nparts; i++)
        if (!strcmp(rb->parts[i].name, name))
            return &rb->parts[i];
    return NULL;
}

const struct def *runbook_planned_only(const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        if (st->kind == STEP_ACTION && val_get_bool(st->def->decl, "planned", false))
            return st->def;
        const struct def *below = st->sub ? runbook_planned_only(st->sub) : NULL;
        if (below)
            return below;
    }
    return NULL;
}

const struct val *capability_needs(struct loader *ld, const struct expr_ref *r) {
    if (r->n < 2 || !library_is_family(ld->lib, r->names[0]))
        return NULL;
    struct arena *a = arena_new();
    const char *name = arena_printf(a, "%s.%s", r->names[0], r->names[1]);
    const struct def *d = library_condition(ld->lib, name, mark_none());
    arena_free(a);
    return d ? val_get(d->decl, "needs") : NULL;
}
