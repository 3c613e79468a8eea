#include "ready/ready.h"

#include "session/checks/programs.h"
#include "session/secrets/sudo.h"

#include <string.h>

/* A node, a user and a PATH. One command tries sudo there, and looks for the programs of all plans. */
struct context {
    const char *node, *user; /* NULL: this machine; the user who logs in */
    const struct val *with;
    struct val *programs;    /* keys: the names */
    const struct request *request;
};

/* A step needs a context, and possibly a program there. Or it has a preview. */
struct need {
    struct row *row;
    const char *step;
    struct context *context;
    const char *program;
    const struct request *preview;
    bool may_come; /* an earlier step names the program or the file, so it may create it */
    bool has_secret;
};

struct collector {
    struct checker *checker;
    struct row *row;
    struct arena *arena; /* ends with the collection */
    const struct model *state;
    struct map *named;   /* "NODE WORD" for the arguments of the earlier steps */
    struct map *steps;   /* the address of each step that has its needs, or that no run will reach */
    struct map *taken;   /* the keys of the needs so far */
    size_t nchecked, nunchecked;
};

/* ---- logins ---- */

static const char *failure_of(const struct request *q) {
    if (q->failure && !q->outputs)
        return "a command got no answer within 30 s";
    return q->failure ? val_get_str(q->outputs, "error", q->failure) : NULL;
}

void needs_log_in(struct checker *k) {
    const struct site *site = k->app->site;
    struct shells *shells = k->app->task_world.shells;
    static const char *const print_user[] = {"sh", "-c", "id -un || true"};
    struct val *words = val_list_new(k->arena), *with = val_map_new(k->arena);
    for (size_t i = 0; i < sizeof print_user / sizeof *print_user; i++)
        val_list_add(k->arena, words, val_str(k->arena, print_user[i]));
    val_map_set(k->arena, with, "command", words);
    ssh_keep_logins(shells_ssh(shells));
    for (const struct site_node *n = site->nodes; n < site->nodes + site->nnodes; n++)
        if (shells_kind(shells, n->name) == SHELL_SSH)
            map_put(k->logins, n->name,
                    requests_add_command(k->requests, n->name, val_map_with(k->arena, with, "on", val_str(k->arena, n->name))));
    requests_run(k->requests);
    for (struct map_iter i = map_iter(k->logins); map_next(&i);)
        if (failure_of(i.value))
            shells_give_up(shells, i.key, failure_of(i.value));
}

/* Returns NULL if only the URL of its engine leads to the node. */
static const char *login_command(struct checker *k, const char *node) {
    const char **words = site_node(k->app->site, node)->ssh, *line = "ssh -o BatchMode=yes";
    for (size_t i = 0; words && words[i]; i++)
        line = arena_printf(k->arena, "%s %s", line, arena_shell_word(k->arena, words[i]));
    return words ? arena_printf(k->arena, "%s true", line) : NULL;
}

static const char *login_user(struct checker *k, const char *node) {
    const struct request *q = node ? map_get(k->logins, node) : NULL;
    const char *name = q ? val_get_str(q->outputs, "stdout", "") : user_name();
    return name && *name ? arena_strndup(k->arena, name, strcspn(name, "\n")) : "USER";
}

bool needs_check_login(struct checker *k, struct row *row, const char *node, const char *step) {
    const struct request *q = node ? map_get(k->logins, node) : NULL;
    if (!q || !q->failure)
        return true;
    const struct remark m = {.is_problem = true, .code = "login", .step = step, .before = "quorate cannot log in to ",
                             .after = arena_printf(k->arena, ": %s", failure_of(q)),
                             .advice = "Repair the login, until this command works on this machine",
                             .line = login_command(k, node)};
    row_add_remark(&k->report, row, m, node);
    return false;
}

/* ---- collecting ---- */

static const char *key_of(struct collector *c, const void *address) {
    return arena_printf(c->arena, "%p", address);
}

static void skip_step(struct collector *c, const struct step *st, const char *reason) {
    const struct remark m = {.code = "step", .before = "", .after = arena_printf(c->arena, ", %s", reason), .lists_steps = true};
    row_add_remark(&c->checker->report, c->row, m, st->id);
    c->nunchecked++;
}

static bool is_named(struct collector *c, const char *node, const char *word) {
    return word && map_get(c->named, arena_printf(c->arena, "%s %s", node ? node : "", word));
}

static void note_word(struct collector *c, const char *node, const char *word, size_t len) {
    map_put(c->named, arena_printf(c->arena, "%s %.*s", node ? node : "", (int)len, word), c);
}

/* A script that names a bare program usually runs it, so only its paths count. */
static void note_names(struct collector *c, const struct plan_line *l) {
    static const char gaps[] = " \t\n\"'<>;|&()=";
    const struct val *words = l->step->def ? NULL : command_words(l->with);
    const struct val *inputs = l->step->def ? val_get(l->step->def->decl, "inputs") : NULL;
    const char *node = command_node(l->with);
    for (size_t i = 1; i < val_len(words); i++)
        if (val_cstr(val_at(words, i)))
            note_word(c, node, val_cstr(val_at(words, i)), val_at(words, i)->string.len);
    for (size_t i = 0; i < val_len(inputs); i++) { /* an action can write to its node or to this machine */
        const struct val_pair *in = &inputs->map.pairs[i];
        const char *path = val_get_str(l->with, in->key, NULL);
        if (path && !val_get_bool(in->val, "exists", false) && strcmp(in->key, "src") != 0) {
            note_word(c, node, path, strlen(path));
            note_word(c, NULL, path, strlen(path));
        }
    }
    for (const char *s = l->step->script; s && *(s += strspn(s, gaps)); s += strcspn(s, gaps))
        if (strcspn(s, "/.") < strcspn(s, gaps))
            note_word(c, node, s, strcspn(s, gaps));
}

static void add_need(struct collector *c, const struct plan_line *l, struct need need) {
    struct checker *k = c->checker;
    const char *key = arena_printf(c->arena, "%p %p %d %s", (void *)need.context, (const void *)need.preview, need.has_secret,
                                   need.program ? need.program : "");
    if (map_get(c->taken, key))
        return;
    map_put(c->taken, key, c);
    need.row = c->row;
    need.step = arena_strdup(k->arena, l->path);
    need.program = need.program ? arena_strdup(k->arena, need.program) : NULL;
    *arena_push(k->arena, k->needs, k->nneeds, k->needs_cap) = need;
}

/* Returns NULL with a remark if quorate cannot run a command with these inputs. */
static struct context *need_context(struct collector *c, const struct plan_line *l, const struct val *with) {
    struct checker *k = c->checker;
    const struct val *user = val_get(with, "become"), *env = val_get(with, "env"), *path = val_get(env, "PATH");
    const char *node = command_node(with);
    if ((node && !*node) || (user && !val_cstr(user)) || (path && !val_cstr(path))) {
        skip_step(c, l->step, node && !*node ? "whose node is decided during the run"
                  : "whose user or PATH is decided during the run");
        return NULL;
    }
    c->nchecked++;
    if (node && shells_kind(k->app->task_world.shells, node) == SHELL_NONE) {
        const struct remark m = {.is_problem = true, .code = "login", .step = l->path,
                                 .before = "quorate cannot run commands on ",
                                 .after = ". Add 'ssh: USER@HOST' to each of these nodes in the site"};
        row_add_remark(&k->report, c->row, m, node);
        return NULL;
    }
    if (!needs_check_login(k, c->row, node, l->path))
        return NULL;
    const char *key = arena_printf(c->arena, "%s\n%s\n%s", node ? node : "", user ? val_cstr(user) : "",
                                   path ? val_cstr(path) : "");
    struct context *x = map_get(k->contexts, key);
    if (!x) {
        map_put(k->contexts, key, x = arena_new_of(k->arena, struct context));
        x->with = val_copy(k->arena, with);
        x->node = command_node(x->with);
        x->user = val_get_str(x->with, "become", NULL);
        x->programs = val_map_new(k->arena);
    }
    add_need(c, l, (struct need){.context = x, .has_secret = x->user && val_has_secret(with)});
    return x;
}

static void need_program(struct collector *c, const struct plan_line *l, struct context *x, const char *name) {
    const bool is_here = name && *name && !x->node && !val_get(x->with, "become") && !val_get(l->with, "cwd");
    if (name && !strcmp(name, "sh"))
        return;
    if (!program_can_search(name) && !is_here) {
        skip_step(c, l->step, name ? "whose program has a relative path" : "whose program is decided during the run");
        return;
    }
    val_map_set(c->checker->arena, x->programs, name, val_null());
    add_need(c, l, (struct need){.context = x, .program = name, .may_come = is_named(c, x->node, name)});
}

static void collect_action_programs(struct collector *c, const struct plan_line *l) {
    struct call_signal sig = {0};
    const struct val *all = NULL;
    if (model_call(c->state, l->step->def, FN_PROGRAMS, &l->with, 1, c->arena, &all, NULL, &sig, err_new(c->arena)) != CALL_OK)
        skip_step(c, l->step, "whose programs are decided during the run");
    for (size_t i = 0; val_at(all, i); i++) {
        struct context *x = need_context(c, l, val_at(all, i));
        const struct val *names = val_get(val_at(all, i), "programs");
        for (size_t n = 0; x && val_at(names, n); n++)
            need_program(c, l, x, val_cstr(val_at(names, n)));
    }
}

static void collect_preview(struct collector *c, const struct plan_line *l) {
    struct checker *k = c->checker;
    char digest[33];
    if (plan_has_unknown(l->with)) {
        skip_step(c, l->step, "whose inputs are decided during the run");
        return;
    }
    val_digest(l->with, digest);
    const char *key = arena_printf(c->arena, "%s %s", l->step->def->name, digest);
    if (!map_get(k->previews, key)) {
        const struct plan_line kept = {.step = l->step, .path = arena_strdup(k->arena, key), .with = val_copy(k->arena, l->with)};
        map_put(k->previews, key, requests_add_preview(k->requests, &kept));
    }
    add_need(c, l, (struct need){.preview = map_get(k->previews, key),
                                 .may_come = is_named(c, NULL, val_get_str(l->with, "src", NULL))});
}

static void collect_action(struct collector *c, const struct plan_line *l) {
    struct checker *k = c->checker;
    const char *missing = line_means(c->arena, &this_machine, k->app->site_val, l);
    const size_t unchecked = c->nunchecked;
    const struct val *inputs = val_get(l->step->def->decl, "inputs");
    bool may_come = true;
    for (size_t i = 0; i < val_len(inputs); i++) {
        const char *path = val_get_str(l->with, inputs->map.pairs[i].key, NULL);
        if (path && val_get_bool(inputs->map.pairs[i].val, "exists", false) && !this_machine.has_file(path))
            may_come &= is_named(c, NULL, path);
    }
    if (missing && may_come)
        skip_step(c, l->step, "whose file an earlier step may create");
    else if (missing)
        row_add_remark(&k->report, c->row, (struct remark){true, "file", missing, .step = l->path}, NULL);
    if (l->step->takes_context && !need_context(c, l, l->with))
        return;
    if (l->step->def->fn[FN_PROGRAMS])
        collect_action_programs(c, l);
    if (l->step->def->fn[FN_PREVIEW] && !missing)
        collect_preview(c, l);
    c->nchecked += unchecked == c->nunchecked;
}

static void collect_line(struct collector *c, const struct plan_line *l) {
    const bool is_skipped = l->will == WILL_SKIP || l->will == WILL_ALREADY;
    if (is_skipped && !l->has_spares && !map_get(c->steps, key_of(c, l->step)))
        map_put(c->steps, key_of(c, l->step), c->steps);
    if (!l->with || (l->will != WILL_RUN && l->will != WILL_MAYBE) ||
        (l->step->kind != STEP_COMMAND && l->step->kind != STEP_ACTION))
        return;
    map_put(c->steps, key_of(c, l->step), c);
    struct context *x = l->step->kind == STEP_COMMAND ? need_context(c, l, l->with) : NULL;
    for (size_t i = 0; x && i < line_program_count(l); i++)
        need_program(c, l, x, line_program(l, i));
    if (l->step->kind == STEP_ACTION)
        collect_action(c, l);
    note_names(c, l);
}

static bool has_needs(const struct step *st) {
    const struct def *d = st->kind == STEP_ACTION ? st->def : NULL;
    return st->kind == STEP_COMMAND || (d && (st->takes_context || d->fn[FN_PROGRAMS] || d->fn[FN_PREVIEW] || d->fn[FN_IMAGES]));
}

static void report_unplanned(struct collector *c, struct step *const *steps, size_t n) {
    for (size_t i = 0; i < n; i++) {
        const struct step *st = steps[i];
        const void *mark = map_get(c->steps, key_of(c, st));
        if (mark == c->steps || st->is_declared_undo)
            continue;
        if (!mark && has_needs(st))
            skip_step(c, st, "which quorate can plan only during the run");
        report_unplanned(c, st->children, st->nchildren);
        report_unplanned(c, st->rescue, st->nrescue);
        report_unplanned(c, st->undo, st->nundo);
        if (st->sub)
            report_unplanned(c, &st->sub->root, 1);
    }
}

static void collect_images(struct collector *c, const struct plan *p) {
    for (size_t i = 0; i < p->nimages; i++) {
        const struct plan_image *im = &p->images[i];
        const bool is_missing = im->there == IMAGE_MISSING;
        const char *text = arena_printf(c->arena, is_missing ? "the image %s is missing on " : "the image %s on ", im->image);
        const char *pull = arena_printf(c->arena, "docker pull %s", arena_shell_word(c->arena, im->image));
        const struct remark m = {is_missing, "image", text, .step = im->path, .advice = "run", .line = is_missing ? pull : NULL,
                                 .is_advice_for_node = true};
        if (is_missing || im->there == IMAGE_UNTOLD)
            row_add_remark(&c->checker->report, c->row, m, im->node);
    }
}

bool needs_collect(struct checker *k, struct row *row, const struct plan *p, const struct spare_lines *spares,
                   const struct model *state) {
    struct arena *a = arena_new();
    struct collector c = {.checker = k, .row = row, .arena = a, .state = state, .named = map_new(a), .steps = map_new(a),
                          .taken = map_new(a)};
    for (size_t i = 0; i < p->nlines; i++)
        collect_line(&c, &p->lines[i]);
    for (size_t i = 0; i < spares->n; i++)
        collect_line(&c, &spares->lines[i]);
    report_unplanned(&c, &p->rb->root, 1);
    struct plan spare = {.lines = spares->lines, .nlines = spares->n, .after = p->after};
    plan_images(a, state, &spare);
    collect_images(&c, p);
    collect_images(&c, &spare);
    arena_free(a);
    return c.nchecked || !c.nunchecked;
}

/* ---- asking ---- */

static const char *search_command(struct arena *a, const struct context *x, const char *program) {
    const char *path = val_get_str(val_get(x->with, "env"), "PATH", NULL);
    const char *line = arena_printf(a, "command -v %s", arena_shell_word(a, program));
    if (path)
        line = arena_printf(a, "PATH=%s %s", arena_shell_word(a, path), line);
    return x->user ? arena_printf(a, "sudo -u %s sh -c %s", arena_shell_word(a, x->user), arena_shell_word(a, line)) : line;
}

static void judge_input_log(struct checker *k, const struct need *n) {
    const struct context *x = n->context;
    const char *after = sudo_log_warning(k->arena, login_user(k, x->node));
    const struct remark m = {.is_warning = true, .code = "sudo", .step = n->step, .before = "sudo on ", .after = after};
    if (shells_announce_log(k->app->task_world.shells, x->node, x->user))
        row_add_remark(&k->report, n->row, m, x->node ? x->node : "this machine");
}

static void judge_context(struct checker *k, const struct need *n) {
    struct arena *a = k->arena;
    const struct context *x = n->context;
    const struct request *q = x->request;
    struct remark m = {.is_problem = true, .step = n->step};
    if (n->has_secret)
        judge_input_log(k, n);
    if (!q || (n->program ? q->failure || !program_is_missing(q->outputs, n->program) : !q->failure))
        return;
    if (n->program) {
        m = (struct remark){!n->may_come, "program", arena_printf(a, "the program %s is missing on ", n->program),
                            n->may_come ? ", but an earlier step may provide it" : NULL, .step = n->step};
        m.advice = "install it, so that this command finds it";
        m.line = n->may_come ? NULL : search_command(a, x, n->program);
    } else if (x->user && sudo_needs_prompt(k->app, x->node)) {
        m = (struct remark){false, "sudo", "sudo and the programs on ", ", because the operator must type the password",
                            .step = n->step};
        n->row->lacks_facts = true;
    } else if (x->user && shells_why_no_password(k->app->task_world.shells, x->node)) {
        m = (struct remark){true, "sudo", "quorate cannot use sudo on ", arena_printf(a, ": %s", failure_of(q)), .step = n->step};
    } else {
        m.code = x->user ? "sudo" : "login";
        m.before = x->user ? arena_printf(a, "quorate cannot become %s on ", x->user) : "quorate cannot run commands on ";
        m.after = arena_printf(a, ": %s", failure_of(q));
        m.advice = "if sudo lacks a rule, add this one with visudo";
        m.line = x->user ? arena_printf(a, "%s ALL=(%s) NOPASSWD: ALL", login_user(k, x->node), x->user) : NULL;
    }
    m.is_advice_for_node = true;
    row_add_remark(&k->report, n->row, m, x->node ? x->node : "this machine");
}

static void judge_preview(struct checker *k, const struct need *n) {
    const char *missing = val_get_str(n->preview->outputs, "missing", NULL);
    struct remark m = {missing && !n->may_come, "file", missing, .step = n->step};
    if (missing && n->may_come)
        m.after = ". An earlier step may create it";
    if (n->preview->failure)
        m.before = arena_printf(k->arena, "the files of the step '%s': %s", n->preview->call.step->id, n->preview->failure);
    if (m.before)
        row_add_remark(&k->report, n->row, m, NULL);
}

void needs_ask(struct checker *k) {
    for (struct map_iter i = map_iter(k->contexts); map_next(&i);) {
        struct context *x = i.value;
        if (x->user || val_len(x->programs))
            x->request = requests_add_command(k->requests, i.key, programs_search_inputs(k->arena, x->with, x->programs));
    }
    requests_run(k->requests);
    for (size_t i = 0; i < k->nneeds; i++)
        (k->needs[i].preview ? judge_preview : judge_context)(k, &k->needs[i]);
}
