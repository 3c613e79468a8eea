#include "plan/plan.h"

#include "base/quote.h"
#include "base/redact.h"
#include "plan/fixes.h"
#include "plan/predict/predict.h"
#include "plan/record/record.h"
#include "plan/warnings.h"
#include "plan/wording/check_text.h"
#include "plan/wording/reading_words.h"
#include "plan/wording/wording.h"
#include "runbook/script.h"
#include "runbook/vars.h"
#include "steps/change.h"

#include <string.h>

const char *known_name(enum known k) {
    static const char *const names[] = {"proved", "probed", "predicted", "assumed", "unknown"};
    return names[k];
}

const char *will_name(enum will w) {
    static const char *const names[] = {"run", "skip", "already", "maybe", "not-reached", "wait", "times-out", "each", "else"};
    return names[w];
}

/* ---- names of step instances ---- */

const char *path_step(struct arena *a, const char *owner, const struct step *st) {
    return *owner ? arena_printf(a, "%s.%s", owner, st->id) : st->id;
}

const char *path_use(struct arena *a, const char *path) {
    if (!strchr(path, '['))
        return path;
    char *use = arena_strdup(a, path), *end = use;
    for (bool is_in_item = false; *path; path++) { /* see usable_key */
        is_in_item |= *path == '[';
        if (!is_in_item)
            *end++ = *path;
        is_in_item &= *path != ']';
    }
    *end = 0;
    return use;
}

/* The KEY of an item (see path_items), or NULL if the item has no key. */
static const char *item_key(struct arena *a, const struct val *item) {
    static const char *const keys[] = {"node", "name", "id", "node_id"};
    if (item->secret)
        return NULL;
    if (val_is(item, VAL_INT))
        return arena_printf(a, "%lld", (long long)item->integer);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (val_cstr(val_get(item, keys[i])))
            return item_key(a, val_get(item, keys[i]));
    return val_cstr(item);
}

static const char *usable_key(const char *key) {
    /* a key must not contain path syntax or a line break */
    if (!key || !*key || strlen(key) > 64 || key[strcspn(key, "[]#\n\r\t\x1b")])
        return NULL;
    /* a key must not contain a secret, or the *** that replaces a secret in a journal */
    return strstr(key, "***") || redact_found(key, strlen(key)) ? NULL : key;
}

const char **path_items(struct arena *a, const char *path, const struct val *list) {
    const char **paths = arena_array(a, const char *, val_len(list));
    struct arena *scratch = arena_new();
    struct map *used = map_new(scratch);
    for (size_t i = 0; i < val_len(list); i++) {
        const char *key = usable_key(item_key(scratch, val_at(list, i)));
        paths[i] = key && !map_get(used, key) ? arena_printf(a, "%s[%s]", path, key) : arena_printf(a, "%s[#%zu]", path, i + 1);
        if (key)
            map_put(used, key, used);
    }
    arena_free(scratch);
    return paths;
}

bool plan_has_unknown(const struct val *v) {
    if (val_unknown_provider(v))
        return true;
    for (size_t i = 0; i < val_len(v); i++)
        if (plan_has_unknown(v->kind == VAL_LIST ? v->list.items[i] : v->map.pairs[i].val))
            return true;
    return false;
}

bool plan_is_unpredictable(const struct err *errs, const struct val *with) {
    return !strcmp(errs->first->code, "unpredictable") || plan_has_unknown(with);
}

/* ---- texts ---- */

const char *text_with(struct arena *a, const char *text, const struct val *values) {
    struct buf b = BUF_INIT;
    for (const char *p = text; *p;) {
        const char *open = strstr(p, "${"), *close = open ? strchr(open, '}') : NULL;
        if (!close) {
            buf_adds(&b, p);
            break;
        }
        buf_add(&b, p, (size_t)(open - p));
        const struct val *v = NULL;
        for (const char *name = open + 2; val_is_null(v) && name < close; name += strcspn(name, "|}") + 1)
            v = val_get(values, arena_strndup(a, name, strcspn(name, "|}")));
        if (val_unknown_provider(v))
            buf_printf(&b, "(not known yet: %s)", val_unknown_provider(v));
        else if (!val_is_null(v))
            val_show(v, &b, 120);
        p = close + 1;
    }
    char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}

static const char *text_of(struct arena *a, struct loader *ld, const struct tmpl *t, const struct scope *scope) {
    struct call_signal sig = {0};
    struct err *quiet = err_new(a); /* an error in a display text must not stop the planning. tmpl_text names the expression that failed */
    const struct val *v = NULL;
    if (tmpl_eval(ld->sandbox, t, scope, true, a, &v, &sig, quiet) != CALL_OK)
        v = val_str(a, tmpl_text(ld->sandbox, t, scope, a));
    struct buf b = BUF_INIT;
    const char *unknown = val_unknown_provider(v);
    if (unknown)
        buf_printf(&b, "(not known yet: %s)", unknown);
    else
        val_show(v, &b, 0);
    while (b.len && (b.data[b.len - 1] == '\n' || b.data[b.len - 1] == ' '))
        b.data[--b.len] = 0;
    char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}

/* A title has one line, so the lines of a script are joined. */
static const char *script_line(struct arena *a, const char *script) {
    struct buf b = BUF_INIT;
    for (const char *s = script; *(s += strspn(s, " \t\r\n")); s += strcspn(s, "\r\n"))
        buf_printf(&b, "%s%.*s", b.len ? " ⏎ " : "", (int)strcspn(s, "\r\n"), s);
    const char *line = arena_strdup(a, b.data);
    buf_done(&b);
    return line;
}

static const char *describe_work(struct arena *a, struct loader *ld, const struct step *st, const struct scope *scope,
                                 const struct val *with) {
    if (st->manual)
        return text_of(a, ld, st->manual, scope);
    if (st->def) {
        const char *d = val_get_str(st->def->decl, "describe", NULL);
        return d && with ? text_with(a, d, with) : val_get_str(st->def->decl, "summary", st->def->name);
    }
    if (st->sub)
        return st->sub->title ? st->sub->title : st->sub->name;
    const struct val *words = command_words(with);
    if (st->kind == STEP_COMMAND && val_len(words)) {
        struct buf b = BUF_INIT;
        if (command_node(with))
            buf_printf(&b, "on %s: ", command_node(with));
        if (val_get(with, "become"))
            buf_printf(&b, "as %s: ", val_get_str(with, "become", "?"));
        if (st->script)
            buf_adds(&b, st->script_file ? st->script_file->name : script_line(a, st->script));
        for (size_t i = 0; !st->script && i < val_len(words); i++) {
            const struct val *word = val_at(words, i);
            buf_adds(&b, i ? " " : "");
            if (val_is_null(word))
                buf_adds(&b, "(no value)");
            else if (val_cstr(word) && !word->secret)
                buf_adds(&b, quote_for_shell(a, val_cstr(word), !i));
            else
                val_show(word, &b, 0);
        }
        const char *s = arena_strdup(a, b.data);
        buf_done(&b);
        return s;
    }
    if (st->kind == STEP_WAIT && st->wait)
        return arena_printf(a, "wait for %s", st->wait->text);
    return st->id;
}

const char *step_title(struct arena *a, struct loader *ld, const struct step *st, const struct scope *scope, const struct val *with) {
    struct call_signal sig = {0};
    const struct val *change = NULL;
    if (st->title)
        return text_of(a, ld, st->title, scope);
    if (!st->change || tmpl_eval(ld->sandbox, st->change->with, scope, true, a, &change, &sig, err_new(a)) != CALL_OK)
        return describe_work(a, ld, st, scope, with);
    return st->nchildren ? change_text(a, change)
                         : arena_printf(a, "%s: %s", change_text(a, change), describe_work(a, ld, st, scope, with));
}

/* ---- attestations ---- */

const struct val *names_as_set(struct arena *a, const struct val *list) {
    struct val *set = val_map_new(a);
    for (size_t i = 0; i < val_len(list); i++)
        if (val_cstr(val_at(list, i)))
            val_map_set(a, set, val_cstr(val_at(list, i)), val_bool(a, true));
    return set;
}

bool rule_is_accepted(const char *const *accepted, const struct def *rule) {
    for (; accepted && *accepted; accepted++)
        if (!strcmp(*accepted, rule->name))
            return true;
    return false;
}

bool plan_attests(struct arena *a, const struct def *action, const struct model *state, const struct val *with, const struct val *attested,
                  const struct val **ret_missing, struct err *err) {
    if (!action->fn[FN_ATTESTS])
        return true;
    struct call_signal sig = {0};
    const struct val *all = NULL, *args[] = {with ? with : val_map_new(a)};
    enum call_result r = model_call(state, action, FN_ATTESTS, args, 1, a, &all, NULL, &sig, err);
    if (r == CALL_ERROR)
        return false;
    if (r != CALL_OK) {
        err_add(err, mark_none(), "unobserved", "quorate cannot find out whether %s needs an attestation: %s%s", action->name,
                r == CALL_UNKNOWN ? "unknown value of " : "", sig.text ? sig.text : "?");
        return false;
    }
    struct val *missing = val_map_new(a);
    for (size_t i = 0; i < val_len(all); i++)
        if (!names_has(attested, all->map.pairs[i].key))
            val_map_set(a, missing, all->map.pairs[i].key, all->map.pairs[i].val);
    *ret_missing = val_len(missing) ? missing : NULL;
    return true;
}

const struct val *plan_attests_all(struct arena *a, const struct plan *p) {
    struct val *all = val_map_new(a);
    const struct val *both[] = {p->attests, p->attests_later};
    for (size_t k = 0; k < 2; k++)
        for (size_t i = 0; i < val_len(both[k]); i++)
            val_map_set(a, all, both[k]->map.pairs[i].key, both[k]->map.pairs[i].val);
    return all;
}

/* ---- pre- and postconditions ---- */

/* The message for a check that reads a missing fact. The check's own message would be wrong, because that message describes a false condition. */
static const char *not_determined(struct arena *a, const char *what, enum call_result r, const char *why) {
    return arena_printf(a, "quorate cannot determine%s whether %s holds: %s", r == CALL_UNKNOWN ? " before the run" : "", what, why);
}

static bool check_capability(struct arena *a, const struct check *c, const struct scope *scope, struct plan_check *out, struct err *err) {
    struct call_signal sig = {0};
    const struct val *holds = NULL, *why = NULL;
    enum call_result r = model_call(scope->state, c->capability, FN_HOLDS, NULL, 0, a, &holds, &why, &sig, err);
    if (r == CALL_ERROR)
        return false;
    out->id = out->text = c->capability->name;
    out->held = r == CALL_OK && val_is(holds, VAL_BOOL) && holds->boolean;
    out->untold = r == CALL_OK ? NULL : sig.text ? sig.text : "?";
    out->is_open = r == CALL_UNKNOWN;
    const char *reason = val_cstr(why);
    out->message = out->untold ? arena_printf(a, "%s is required, but %s", c->capability->name, not_determined(a, "it", r, out->untold))
                               : arena_printf(a, "%s is required, but does not hold%s%s", c->capability->name, reason ? ": " : "",
                                              reason ? reason : "");
    return true;
}

static bool evaluate_check(struct arena *a, struct loader *ld, const struct check *c, const struct scope *scope,
                           struct plan_check *o, struct err *err) {
    *o = (struct plan_check){.id = c->id, .mark = c->mark, .known = KNOWN_PROBED, .is_lasting = c->is_lasting};
    if (c->capability)
        return check_capability(a, c, scope, o, err);
    struct call_signal sig = {0};
    const enum call_result r = expr_test(ld->sandbox, c->expr, scope, a, &o->held, &sig, err);
    if (r == CALL_ERROR)
        return false;
    o->text = c->expr->text;
    o->message = c->message && !o->held ? text_of(a, ld, c->message, scope) : check_describe(a, ld, c->expr, scope, o->held);
    if (r != CALL_OK) {
        o->held = false;
        o->is_open = r == CALL_UNKNOWN;
        o->untold = sig.text ? sig.text : "?";
        o->message = not_determined(a, arena_printf(a, "'%s'", c->expr->text), r, o->untold);
    } else if (!o->held) {
        fixes_eval(a, ld, c, scope, o);
    }
    return true;
}

struct plan_check plan_check_leniently(struct arena *a, struct loader *ld, const struct check *c, const struct scope *scope) {
    struct err *err = err_new(a);
    struct plan_check result;
    if (evaluate_check(a, ld, c, scope, &result, err))
        return result;
    result.held = false;
    result.text = c->expr ? c->expr->text : c->capability->name;
    result.untold = err->first ? err->first->message : "?";
    result.message = not_determined(a, arena_printf(a, "'%s'", result.text), CALL_ERROR, result.untold);
    return result;
}

bool plan_checks(struct arena *a, struct loader *ld, const struct runbook *rb, bool post, const struct scope *scope, enum known known,
                 struct plan_check **ret, size_t *ret_n, struct err *err) {
    const struct check *checks[2] = {post ? NULL : rb->requires, post ? rb->post : rb->pre};
    const size_t n[2] = {post ? 0 : rb->nrequires, post ? rb->npost : rb->npre};
    struct plan_check *out = arena_array(a, struct plan_check, n[0] + n[1] + 1);
    size_t k = 0;
    bool failed = false;
    for (int part = 0; part < 2; part++)
        for (size_t i = 0; i < n[part]; i++) {
            const struct check *c = &checks[part][i];
            const bool may_omit = failed && !c->capability; /* an earlier failed check can be the cause of an error */
            if (evaluate_check(a, ld, c, scope, &out[k], may_omit ? err_new(a) : err)) {
                failed |= !post && !c->capability && !out[k].held;
                out[k++].known = known;
            } else if (!may_omit) {
                return false;
            }
        }
    *ret = out;
    *ret_n = k;
    return true;
}

/* ---- the plan ---- */

bool plan_state_val(struct arena *a, const struct model *m, const struct runbook *rb, const struct val **ret, struct err *err) {
    struct val *v = val_map_new(a);
    for (size_t i = 0; i < rb->nparts; i++) {
        const struct val *part = NULL;
        if (!model_get(m, rb->parts[i].name, a, &part, err))
            return false;
        if (part)
            val_map_set(a, v, rb->parts[i].name, part);
    }
    *ret = v;
    return true;
}

static bool uses_irreversible_step(const struct step *st) {
    bool found = step_is_irreversible(st);
    for (size_t i = 0; st->sub && !found && i < st->sub->nall; i++)
        found = uses_irreversible_step(st->sub->all[i]);
    return found;
}

/* Whether the line stands for steps that the prediction has not entered, such as rescue steps, and one of them loses data. */
static bool hides_irreversible_step(const struct plan_line *l, bool has_preview) {
    const struct wording *w = l->wording;
    if (!w || !(line_is_unexpected(l) || (l->arrival && !has_preview)))
        return false;
    for (size_t i = 0; i <= w->ninside; i++) {
        const struct step *st = i ? w->inside[i - 1].step : l->step;
        const bool has_lines = i < w->ninside && w->inside[i].step->in == st->sub;
        if (has_lines ? step_is_irreversible(st) : uses_irreversible_step(st))
            return true;
    }
    return false;
}

/* A step that only an assumption blocks, such as the timeout of a wait, can still run. */
static size_t count_blocked_acts(const struct plan_line *l) {
    if (l->will != WILL_NOT || l->known < KNOWN_ASSUMED)
        return 0;
    size_t n = l->step->kind == STEP_ACTION || l->step->kind == STEP_COMMAND;
    for (size_t i = 0; l->wording && i < l->wording->ninside; i++) {
        const struct plan_line *inner = &l->wording->inside[i];
        n += inner->will == WILL_NOT && (inner->step->kind == STEP_ACTION || inner->step->kind == STEP_COMMAND);
    }
    return n ? n : l->step->sub != NULL; /* a used runbook can lack lines for its steps */
}

static void count_acts(struct plan *p) {
    const struct plan_line *last = NULL;
    for (size_t i = 0; i < p->nlines; i++) {
        struct plan_line *l = &p->lines[i];
        bool act = l->step->kind == STEP_ACTION || l->step->kind == STEP_COMMAND;
        const bool is_expected = (act || l->change) && (l->will == WILL_RUN || l->will == WILL_MAYBE);
        if (!is_expected)
            l->no_return = hides_irreversible_step(l, i + 1 < p->nlines && l[1].late && l[1].depth > l->depth);
        if (l->no_return && !p->no_return) {
            p->no_return = true;
            p->exit = last;
        }
        p->changes += count_blocked_acts(l);
        if (!act || !is_expected)
            continue;
        last = l;
        p->acts++;
        p->changes++;
        p->modelled += l->is_in_change || l->step->has_effect || (l->step->def && l->step->def->fn[FN_EFFECT]);
    }
}

void plan_complete(struct arena *a, const struct plan_spec *spec, struct plan *p) {
    plan_images(a, spec->state, p);
    plan_means(a, spec->ld->here, spec->site, p);
    count_acts(p);
}

const char *plan_missing(struct arena *a, const struct plan *p) {
    const char *image = plan_image_missing(a, p);
    return image && p->means_missing ? arena_printf(a, "%s. %s", p->means_missing, image) : image ? image : p->means_missing;
}

bool plan_check_vars(const struct item *home, struct err *err) {
    const struct val_pair *failed = vars_find_failure(home->runbook_vars);
    if (failed)
        err_add(err, tmpl_source(tmpl_at(home->rb->vars, failed->key))->mark, "bad-variable", "%s",
                val_unobserved_why(failed->val));
    return !failed;
}

bool plan_make(struct arena *a, const struct plan_spec *spec, const struct plan **ret, struct err *err) {
    struct plan *p = arena_new_of(a, struct plan);
    const struct runbook *rb = spec->rb;
    *p = (struct plan){.rb = rb, .inputs = bind_inputs(spec->bind), .bind = spec->bind, .limit = val_get(spec->run, "limit")};
    struct evaluator ev = {.arena = a, .ld = spec->ld, .state = model_clone(spec->state), .site = spec->site, .run = spec->run, .predicts = true, .err = err};
    struct item root = {.path = spec->path ? spec->path : "", .rb = rb, .inputs = p->inputs,
                        .runbook_vars = bind_vars(spec->bind)};
    const struct scope sc = eval_scope(&ev, origin_of_runbook(&root));
    p->readings = reading_words(a, spec->ld->sandbox, rb, &sc);
    bool ok = plan_state_val(a, ev.state, rb, &p->before, err) && plan_checks(a, spec->ld, rb, false, &sc, KNOWN_PROBED, &p->pre, &p->npre, err);
    for (size_t i = 0; ok && i < p->npre; i++)
        p->refused |= !p->pre[i].held && !spec->spares && !(p->pre[i].is_open && spec->assumes_open_checks);
    ok = ok && (p->refused || plan_check_vars(&root, err));
    if (ok && !p->refused) {
        p->warnings = val_map_new(a);
        warnings_collect(a, spec->ld, rb, &sc, p->warnings);
        ok = predict_runbook(&ev, &root, spec, p) && plan_state_val(a, ev.state, rb, &p->after, err);
        plan_complete(a, spec, p);
        if (!spec->spares) /* check --live reports the risks itself */
            warnings_add_risks(a, spec->ld->site, p);
        p->shown = ok ? shown_record(a, p) : NULL;
    }
    model_free(ev.state);
    if (ok)
        *ret = p;
    return ok;
}
