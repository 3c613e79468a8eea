#include "run/resume/edits.h"

#include "runbook/script.h"
#include "runbook/step/keys.h"
#include "steps/rules.h"

#include <string.h>

enum { most_text = 64 << 10 }; /* bytes of a step's text in the journal */

/* ---- hashes ---- */

static const char *key_of(struct arena *a, const struct step *st) {
    return st->parent ? arena_printf(a, "%s/%s", key_of(a, st->parent), st->id) : arena_printf(a, "%s:%s", st->in->name, st->id);
}

static const char *opening_key_of(struct arena *a, const struct step *st) {
    return arena_printf(a, "%s opens", key_of(a, st));
}

static const struct val *hash(struct arena *a, const struct val *v) {
    char hex[33];
    val_digest(v, hex);
    return val_str(a, hex);
}

/* Leaves out the steps inside this step, because they have their own hashes. */
static struct val *own_keys(struct arena *a, const struct step *st) {
    struct val *own = val_map_new(a);
    for (size_t i = 0; val_is(st->doc, VAL_MAP) && i < val_len(st->doc); i++) {
        const struct val_pair *p = &st->doc->map.pairs[i];
        if (!step_key_has_steps(p->key))
            val_map_set(a, own, p->key, p->val);
    }
    return own;
}

static const struct val *digest_of(struct arena *a, const struct step *st) {
    struct val *own = own_keys(a, st);
    if (st->script_file)
        val_map_set(a, own, "script", val_str(a, st->script_file->digest));
    return hash(a, own);
}

/* A run evaluates these keys only once, when it opens the step. Returns NULL if the step has none of them. */
static const struct val *opening_digest_of(struct arena *a, const struct step *st) {
    const char *const keys[] = {"for_each", "try_each", step_checks_again(st) ? NULL : "if", NULL};
    struct val *own = val_map_new(a);
    for (const char *const *key = keys; *key; key++)
        if (val_get(st->doc, *key))
            val_map_set(a, own, *key, val_get(st->doc, *key));
    return val_len(own) ? hash(a, own) : NULL;
}

static void add_steps(struct arena *a, const struct runbook *rb, struct val *all) {
    for (size_t i = 0; i < rb->nall; i++) {
        const struct step *st = rb->all[i];
        const char *key = key_of(a, st);
        if (val_get(all, key))
            return; /* several steps can use the same runbook, but its steps are added only once */
        val_map_set(a, all, key, digest_of(a, st));
        const struct val *opening = opening_digest_of(a, st);
        if (opening)
            val_map_set(a, all, opening_key_of(a, st), opening);
        if (st->sub)
            add_steps(a, st->sub, all);
    }
}

const struct val *steps_record(struct arena *a, const struct runbook *rb) {
    struct val *all = val_map_new(a);
    add_steps(a, rb, all);
    return all;
}

static bool is_same(const struct val *then, const struct val *now) {
    return then && now ? val_equal(then, now) : then == now;
}

static bool differs(struct arena *a, const struct val *record, const struct step *st) {
    return !is_same(val_get(record, key_of(a, st)), digest_of(a, st));
}

/* ---- which edits a run accepts ---- */

static bool is_shipped(const struct files *files, const struct step *st) {
    return files_has_embedded(files, st->in->src);
}

static bool has_failed(const struct run *r, const struct fan *f) {
    bool found = run_undecided(r, f);
    for (size_t i = 0; !found && i < f->nitems; i++)
        found = item_can_retry(&f->items[i]);
    return found;
}

/* Whether an earlier resume has reset an item, which has not begun again. */
static bool waits_to_repeat(const struct fan *f) {
    for (const struct item *it = f->items; it && it < f->items + f->nitems; it++) {
        const bool is_asked = it->status == ITEM_ASKED && !it->asked_after;
        const bool is_refused = it->status == ITEM_OVER && it->outcome == OUT_REFUSED;
        if (it->attempt && !it->nfans && (it->status == ITEM_NEW || is_asked || is_refused))
            return true;
    }
    return false;
}

static bool has_begun(const struct fan *f) {
    bool found = f->status == FAN_OVER && (f->outcome == OUT_OK || f->outcome == OUT_SKIPPED); /* an edit would have no effect */
    for (size_t i = 0; !found && i < f->nitems; i++)
        found = f->items[i].attempt > 0;
    return found;
}

const char *edits_find_begun(struct arena *a, const struct run *r, const struct files *files, bool repeats) {
    for (struct map_iter it = map_iter(r->fans); map_next(&it);) {
        const struct fan *f = it.value;
        if (f->status == FAN_WAITING || !differs(a, r->steps, f->step))
            continue;
        /* The steps of a release belong together, so the run continues with the old release. */
        if (is_shipped(files, f->step))
            return f->path;
        if (f->blocked)
            continue;
        if (!is_same(val_get(r->steps, opening_key_of(a, f->step)), opening_digest_of(a, f->step)) ||
            (has_begun(f) && !waits_to_repeat(f) && !(repeats && has_failed(r, f))))
            return f->path;
    }
    return NULL;
}

const struct val *edits_paths(struct arena *a, const struct run *r) {
    struct val *paths = val_list_new(a);
    for (struct map_iter it = map_iter(r->fans); r->steps && map_next(&it);) {
        const struct fan *f = it.value;
        if (f->nitems && differs(a, r->steps, f->step))
            val_list_add(a, paths, val_str(a, f->path));
    }
    return paths;
}

static bool has_edit(struct arena *a, const struct val *record, const struct runbook *rb) {
    for (size_t i = 0; i < rb->nall; i++)
        if (differs(a, record, rb->all[i]) || (rb->all[i]->sub && has_edit(a, record, rb->all[i]->sub)))
            return true;
    return false;
}

bool edits_exist(struct arena *a, const struct run *r) {
    return r->steps && has_edit(a, r->steps, r->rb);
}

bool item_is_edited(struct arena *a, const struct run *r, const struct files *files, const struct item *it) {
    const struct val *planned = val_get(r->started, "steps");
    for (; planned && it->fan; it = it->fan->owner)
        if (!is_shipped(files, it->fan->step) && differs(a, planned, it->fan->step))
            return true;
    return false;
}

/* ---- the difference of a failed step ---- */

static void add_indented(struct buf *b, const char *text) {
    for (size_t len; *text; text += len + (text[len] != 0)) {
        len = strcspn(text, "\n");
        buf_printf(b, "  %.*s\n", (int)len, text);
    }
}

static const char *text_of_step(struct arena *a, const struct step *st) {
    const struct val *own = own_keys(a, st);
    struct buf b = BUF_INIT;
    for (const struct val_pair *p = own->map.pairs; p < own->map.pairs + val_len(own); p++) {
        const char *text = val_cstr(p->val);
        buf_printf(&b, "%s: ", p->key);
        if (text && strchr(text, '\n')) {
            buf_adds(&b, "|\n");
            add_indented(&b, text);
            continue;
        }
        val_show(p->val, &b, most_text);
        buf_addc(&b, '\n');
    }
    if (st->script_file)
        add_indented(&b, st->script);
    const char *text = arena_strdup(a, b.len ? b.data : "");
    buf_done(&b);
    return text;
}

const struct val *edits_failed_texts(struct arena *a, const struct run *r, const struct files *files) {
    struct val *texts = val_map_new(a);
    struct map *seen = map_new(a); /* a step inside a loop has one fan for each item */
    for (struct map_iter it = map_iter(r->fans); map_next(&it);) {
        const struct fan *f = it.value;
        if (!has_failed(r, f) || is_shipped(files, f->step) || map_get(seen, key_of(a, f->step)))
            continue;
        map_put(seen, key_of(a, f->step), seen);
        const char *text = text_of_step(a, f->step);
        if (strlen(text) <= most_text)
            val_map_set_text(a, texts, f->path, text);
    }
    return texts;
}

static const struct val *lines_of(struct arena *a, const char *text) {
    struct val *lines = val_list_new(a);
    for (size_t len; *text; text += len + (text[len] != 0)) {
        len = strcspn(text, "\n");
        val_list_add(a, lines, val_str(a, arena_strndup(a, text, len)));
    }
    return lines;
}

static void print_lines(const struct val *lines, size_t from, size_t to, const char *sign, struct buf *out) {
    for (size_t i = from; i < to; i++) {
        const char *line = val_cstr(val_at(lines, i));
        buf_adds(out, sign);
        buf_add_visible(out, line, strlen(line));
        buf_addc(out, '\n');
    }
}

/* Prints everything from the first to the last changed line. */
static void print_difference(const struct val *then, const struct val *now, struct buf *out) {
    size_t first = 0, then_end = val_len(then), now_end = val_len(now);
    while (first < then_end && first < now_end && val_equal(val_at(then, first), val_at(now, first)))
        first++;
    while (first < then_end && first < now_end && val_equal(val_at(then, then_end - 1), val_at(now, now_end - 1))) {
        then_end--;
        now_end--;
    }
    print_lines(then, first, then_end, "  - ", out);
    print_lines(now, first, now_end, "  + ", out);
}

void edits_print(struct arena *a, const struct run *r, struct buf *out) {
    struct map *seen = map_new(a);
    for (struct map_iter it = map_iter(r->fans); r->steps && map_next(&it);) {
        const struct fan *f = it.value;
        if (!has_failed(r, f) || !differs(a, r->steps, f->step) || map_get(seen, key_of(a, f->step)))
            continue;
        map_put(seen, key_of(a, f->step), seen);
        const char *then = val_get_str(r->failed_texts, f->path, NULL);
        buf_adds(out, "quorate: the failed step '");
        buf_add_visible(out, f->path, strlen(f->path));
        buf_adds(out, then ? "' was edited:\n" : "' was edited. The journal lacks its old text. It is now:\n");
        print_difference(lines_of(a, then ? then : ""), lines_of(a, text_of_step(a, f->step)), out);
    }
}
