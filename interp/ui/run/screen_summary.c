#include "ui/run/screen_summary.h"

#include "plan/advise.h"
#include "plan/attest.h"
#include "plan/losses.h"
#include "runbook/site/clusters.h"
#include "ui/plan/screen.h"
#include "ui/terminal/out.h"
#include "ui/terminal/para.h"
#include "value/redacted.h"
#include "value/suggest.h"

#include <stdlib.h>
#include <string.h>

/* ---- collecting ---- */

static char *tolerance_text(struct arena *a, struct library *lib, const char *part, const struct val *value) {
    const struct val *q = val_get(value, "quorum");
    const long long needed = val_get_int(q, "needed", 0), spare = val_get_int(q, "answering", val_get_int(q, "healthy", 0)) - needed;
    const char *member = layer_member(lib, part);
    if (!val_get_bool(q, "held", false) || val_get_bool(value, "split", false) || !needed || spare < 0)
        return arena_strdup(a, "");
    if (!spare)
        return arena_printf(a, "%s loses its quorum if any %s fails", layer_name(lib, part), member);
    return arena_printf(a, "%s keeps its quorum if %lld %s%s", layer_name(lib, part), spare, member, spare == 1 ? " fails" : "s fail");
}

static void observe_part(struct summary *v, const char *part, const struct val *value) {
    struct picture_line line = v->spec->picture ? v->spec->picture(v->spec->ud, part, value) : (struct picture_line){0};
    map_put(v->tolerance, part, tolerance_text(v->arena, v->spec->lib, part, value));
    if (!line.text && map_get(v->now, part)) /* the earlier description of this part is out of date */
        line = (struct picture_line){layer_name(v->spec->lib, part), "not known"};
    if (!line.text)
        return;
    struct picture_line *copy = arena_new_of(v->arena, struct picture_line);
    *copy = (struct picture_line){line.heading ? arena_strdup(v->arena, line.heading) : NULL, arena_strdup(v->arena, line.text)};
    map_put(v->now, part, copy);
    if (!map_get(v->before, part))
        map_put(v->before, part, copy);
}

void summary_init(struct summary *v, struct arena *a, const struct live_spec *spec) {
    *v = (struct summary){.arena = a, .spec = spec, .before = map_new(a), .now = map_new(a), .tolerance = map_new(a)};
    for (size_t i = 0; i < val_len(spec->state); i++)
        observe_part(v, spec->state->map.pairs[i].key, spec->state->map.pairs[i].val);
}

void summary_update(struct summary *v, const struct event *e) {
    if (e->type == EV_OBSERVED)
        observe_part(v, val_get_str(e->data, "part", ""), val_get(e->data, "value"));
    v->blocked += e->type == EV_SKIPPED && val_get_bool(e->data, "blocked", false);
}

/* ---- printing ---- */

static void print_row(const char *label, const char *text, struct style s, struct buf *out) {
    struct para p;
    para_begin(&p, out, s, 2, 10);
    para_add(&p, LOOK_BOLD, label);
    para_column(&p, 10);
    para_add(&p, LOOK_PLAIN, text);
    para_end(&p);
}

static void print_pictures(struct arena *a, const char *label, const struct map *pictures, bool shows_part_names, struct style s, struct buf *out) {
    for (struct map_iter i = map_iter(pictures); map_next(&i);) {
        const struct picture_line *line = i.value;
        if (*line->text) {
            print_row(label, label_picture(a, shows_part_names ? i.key : NULL, *line), s, out);
            label = "";
        }
    }
}

static const struct val *find_restored(struct arena *a, const struct run *r) {
    struct val *restored = val_map_new(a);
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        if (it->fan && it->attempt && it->outcome == OUT_OK && !it->failure && !it->undoing)
            losses_mark_restored(a, restored, step_restores(a, it->fan->step, it->with), it->started_at);
    }
    return restored;
}

/* The `destroys` of an action says "the node". Its `losses` have the name. */
static const char *describe_losses(struct arena *a, const struct item *it) {
    const char *text = NULL;
    const struct step *st = it->fan->step;
    const bool has_names = !it->losses && st->kind == STEP_ACTION && !step_no_return(st); /* a permanent loss has its full text */
    const struct val *losses = has_names ? val_get(st->def->decl, "losses") : it->losses;
    for (size_t i = 0; i < val_len(losses); i++) {
        const char *own = val_get_str(val_at(losses, i), "text", "");
        own = it->losses ? own : text_with(a, own, redacted(a, it->with));
        text = text ? arena_printf(a, "%s and %s", text, own) : own;
    }
    return text ? text : step_declared_loss(it->fan->step);
}

/* A step with the output `later_loss` has only accepted a loss in a cluster. The data is gone after the complete run, or after a
 * change of this cluster with its own loss. The result is OUT_SKIPPED while no other step can have changed anything. */
static enum outcome outcome_of_later_loss(const struct run *r, const struct item *consent, const char *cluster) {
    enum outcome outcome = r->ended && r->outcome == OUT_OK ? OUT_OK : OUT_SKIPPED;
    for (struct map_iter i = map_iter(r->items); outcome != OUT_OK && map_next(&i);) {
        const struct item *it = i.value;
        if (it->outcome == OUT_OK && val_get_bool(it->outputs, "has_former_data", false)) /* a rescue has put the data back */
            return OUT_SKIPPED;
        if (!item_may_have_changed(it))
            continue;
        const struct step *st = it->fan->step;
        const bool has_lost = st->change && it->destroys && it->outcome == OUT_OK && it->done_at > consent->done_at;
        outcome = has_lost && !strcmp(st->change->cluster->name, cluster) ? OUT_OK : OUT_UNKNOWN;
    }
    return outcome;
}

/* Prints the data that the run has destroyed, or may have destroyed. Includes failed steps, because an engine could report an error after it has made the
 * change. *ret_final: at least one loss is permanent. *ret_all_failed: all steps with a permanent loss have failed. */
static void print_gone(struct arena *a, const struct run *r, struct style s, struct buf *out, bool *ret_final, bool *ret_all_failed) {
    struct buf texts = BUF_INIT;
    struct val *named = val_map_new(a);
    struct val *discarded = val_map_new(a); /* clusters whose restore has named its loss, which later steps repeat */
    const struct val *restored = find_restored(a, r);
    *ret_final = false;
    *ret_all_failed = true;
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        const char *text = !it->fan ? NULL : it->fan->step->change || (it->destroys && it->fan->step->destroys) ? it->destroys
            : describe_losses(a, it);
        if (!it->fan || !it->attempt || (it->outcome != OUT_OK && it->outcome != OUT_UNKNOWN && it->outcome != OUT_FAILED))
            continue;
        if (step_no_return(it->fan->step)) {
            *ret_final = true;
            *ret_all_failed &= it->outcome == OUT_FAILED;
        }
        text = text ? losses_remaining(a, it->losses, text, restored, it->started_at) : NULL;
        const struct step *st = it->fan->step;
        if (!text || (st->change && val_get(discarded, st->change->cluster->name)))
            continue;
        const char *cluster = st->def ? val_cstr(val_at(val_get(st->def->decl, "changes"), 0)) : NULL;
        const bool is_consent = cluster && val_get(it->outputs, "later_loss");
        const enum outcome outcome = is_consent ? outcome_of_later_loss(r, it, cluster) : it->outcome;
        if (is_consent) {
            val_map_set(a, discarded, cluster, val_null());
            text = later_loss_text(it->outputs, text);
        }
        if (outcome == OUT_SKIPPED)
            continue;
        text = outcome != OUT_OK ? arena_printf(a, "perhaps %s", text) : text;
        text = it->undone == OUT_OK ? arena_printf(a, "%s, unless its undo steps have restored it", text) : text;
        if (!val_get(named, text))
            buf_printf(&texts, "%s%s", texts.len ? "; " : "", text);
        val_map_set(a, named, text, val_null());
    }
    if (texts.len)
        print_row("gone", texts.data, s, out);
    buf_done(&texts);
}

static bool names_missing_output(struct arena *a, const char *text, const struct def *d, const struct val *outputs) {
    const struct val *declared = val_get(d->decl, "outputs");
    for (size_t i = 0; i < val_len(declared); i++) {
        const char *name = declared->map.pairs[i].key;
        const bool is_empty = val_is_null(val_get(outputs, name)) || !*val_get_str(outputs, name, "no text");
        if (is_empty && strstr(text, arena_printf(a, "${%s}", name)))
            return true;
    }
    return false;
}

/* Each line of the outputs `kept` and `removed` names a copy. Adds those that `except` lacks. */
static void add_copies(struct arena *a, const struct item *it, const char *output, const struct val *except, struct val *texts) {
    const char *node = val_get_str(it->with, "on", NULL);
    const char *all = it->outcome == OUT_OK ? val_get_str(it->outputs, output, "") : "";
    for (const char *line = all; *(line += strspn(line, "\n")); line += strcspn(line, "\n")) {
        const char *text = arena_printf(a, "%s%s%.*s", node ? node : "", node ? ": " : "", (int)strcspn(line, "\n"), line);
        if (!names_has(texts, text) && !names_has(except, text))
            val_list_add(a, texts, val_str(a, text));
    }
}

const struct val *kept_texts(struct arena *a, const struct run *r) {
    struct val *texts = val_list_new(a), *removed = val_list_new(a);
    for (struct map_iter i = map_iter(r->items); map_next(&i);)
        add_copies(a, i.value, "removed", NULL, removed);
    for (struct map_iter i = map_iter(r->items); map_next(&i);) {
        const struct item *it = i.value;
        const struct def *d = it->fan && it->fan->step->kind == STEP_ACTION ? it->fan->step->def : NULL;
        const char *text = d && it->outcome == OUT_OK ? val_get_str(d->decl, "leaves", NULL) : NULL;
        add_copies(a, it, "kept", removed, texts);
        if (!text)
            continue;
        struct val *names = val_map_new(a);
        const struct val *maps[] = {it->with, it->outputs};
        for (size_t m = 0; m < 2; m++)
            for (size_t n = 0; n < val_len(maps[m]); n++)
                val_map_set(a, names, maps[m]->map.pairs[n].key, maps[m]->map.pairs[n].val);
        for (size_t n = 0; n < val_len(it->outputs); n++) {
            const char *name = it->outputs->map.pairs[n].key;
            if (!strcmp(val_get_str(it->outputs, name, ""), arena_printf(a, REHEARSED_PREFIX "%s", name)))
                val_map_set_text(a, names, name, "<path>");
        }
        if (!names_missing_output(a, text, d, names))
            val_list_add(a, texts, val_str(a, text_with(a, text, redacted(a, names))));
    }
    return texts;
}

static void print_kept(struct arena *a, const struct run *r, struct style s, struct buf *out) {
    const struct val *texts = kept_texts(a, r);
    for (size_t i = 0; i < val_len(texts); i++) {
        const char *text = val_cstr(val_at(texts, i)), *colon = strstr(text, ": quorate ");
        colon = colon ? colon : strstr(text, ": sudo ");
        print_row(i ? "" : "kept", colon ? arena_strndup(a, text, (size_t)(colon + 1 - text)) : text, s, out);
        if (!colon)
            continue;
        struct para p; /* a wrapped command could not be pasted */
        para_begin(&p, out, s, 10, 10);
        para_keep(&p, LOOK_PLAIN, colon + 2);
        para_end(&p);
    }
}

static int compare_keys(const void *x, const void *y) {
    return strcmp(((const struct val_pair *)x)->key, ((const struct val_pair *)y)->key);
}

/* Returns the names of the machines that were attested and must stay off, such as "node1 and node2", or NULL. */
static const char *attested_text(struct arena *a, const struct summary *v, const struct run *r) {
    struct val *names = val_map_new(a);
    for (size_t i = 0; i < val_len(r->attested); i++)
        if (!v->spec->plan || !val_get(v->spec->plan->disks, val_cstr(val_at(r->attested, i))))
            val_map_set(a, names, val_cstr(val_at(r->attested, i)), val_null());
    if (!val_len(names))
        return NULL;
    /* This breaks the index, which is not used again. */
    qsort(names->map.pairs, val_len(names), sizeof *names->map.pairs, compare_keys);
    return names_text(a, names);
}

static bool has_followers(const struct runbook *rb) {
    for (size_t i = 0; i < rb->nparts; i++)
        if (rb->parts[i].cluster && !rb->parts[i].cluster->is_solo)
            return true;
    return false;
}

bool summary_print(const struct summary *v, const struct run *r, struct style s, struct buf *out) {
    struct arena *a = arena_new();
    bool final, all_failed;
    const bool has_several_parts = map_count(v->now) > 1;
    print_pictures(a, "before", v->before, has_several_parts, s, out);
    print_pictures(a, "now", v->now, has_several_parts, s, out);
    for (struct map_iter i = map_iter(v->tolerance); map_next(&i);)
        if (*(const char *)i.value)
            print_row("", i.value, s, out);
    print_gone(a, r, s, out, &final, &all_failed);
    print_kept(a, r, s, out);
    if (v->blocked)
        print_row("not run", arena_printf(a, "%zu step%s", v->blocked, v->blocked == 1 ? "" : "s"), s, out);
    const char *lost = final ? attested_text(a, v, r) : NULL;
    buf_addc(out, '\n');
    if (lost && all_failed)
        para_line(out, s, 0, 6, LOOK_WARN, arena_printf(a, "Do not start %s with the old data. The run may have changed the members already.", lost));
    else if (lost && attest_allows_return(r->rb))
        para_line(out, s, 0, 6, LOOK_WARN,
                  arena_printf(a, "Keep clients from %s until the rejoin, because an old leader can start as a second leader. "
                                  "Before you start a machine again, run: %s", lost, suggest(a, "diagnose", NULL, NULL)));
    else if (lost && has_followers(r->rb))
        para_line(out, s, 0, 6, LOOK_WARN,
                  arena_printf(a, "NEVER start %s where clients can reach the old data, because this would give a second leader. "
                                  "Before you start a machine again, run: %s",
                               lost, suggest(a, "diagnose", NULL, NULL)));
    else if (lost && r->rb->cluster) /* it has no followers */
        para_line(out, s, 0, 6, LOOK_WARN,
                  arena_printf(a, "NEVER start the old disk of %s where clients can reach it, because %s would run twice.",
                               lost, r->rb->cluster->name));
    else if (lost)
        para_line(out, s, 0, 6, LOOK_WARN, arena_printf(a, "NEVER start the old disks of %s again. They would continue the old cluster.", lost));
    const bool has_kept = val_len(kept_texts(a, r)) > 0;
    arena_free(a);
    return final || has_kept;
}

/* ---- the summary after the lines of another screen ---- */

struct with_summary {
    struct screen screen, *lines;
    struct live_spec spec;
    struct summary summary;
};

static void pass_event(struct screen *s, const struct event *e, const struct run *r) {
    struct with_summary *w = (struct with_summary *)s;
    summary_update(&w->summary, e);
    w->lines->event(w->lines, e, r);
}

static void finish(struct screen *s, const struct run *r) {
    struct with_summary *w = (struct with_summary *)s;
    struct buf b = BUF_INIT;
    buf_addc(&b, '\n');
    if (map_count(w->summary.now) && summary_print(&w->summary, r, style_for(stderr, "never"), &b))
        out_buf(stderr, &b);
    buf_done(&b);
    w->lines->done(w->lines, r);
}

struct screen *screen_with_summary(struct arena *a, struct screen *lines, const struct live_spec *spec) {
    if (loop_is_virtual(spec->loop))
        return lines;
    struct with_summary *w = arena_new_of(a, struct with_summary);
    *w = (struct with_summary){.screen = {.event = pass_event, .done = finish}, .lines = lines, .spec = *spec};
    summary_init(&w->summary, a, &w->spec);
    return &w->screen;
}
