#include "ui/plan/notes.h"

#include "base/quote.h"
#include "base/redact.h"
#include "runbook/reading.h"

#include <string.h>

/* the limits of the short form, for each reading */
enum { most_unread = 5, most_values = 5, most_names = 8, longest_value = 120 /* bytes */ };

struct notes {
    struct arena *arena;
    const struct val *readings; /* see reading_words */
    bool is_verbose;
    bool is_brief; /* only the readings without a value */
    struct plan_note *all;
    size_t n, cap;
};

static void add_note(struct notes *to, enum look look, const char *text) {
    *arena_push(to->arena, to->all, to->n, to->cap) = (struct plan_note){look, text};
}

static const char *describe_reading(const struct notes *to, const struct part *part) {
    struct arena *a = to->arena;
    const struct step *st = &part->reading->step;
    const struct val *keys = val_get(to->readings, part->name), *words = val_get(keys, "command");
    const struct val *node = val_get(keys, "on"), *user = val_get(keys, "become"), *url = val_get(keys, "url");
    struct buf b = BUF_INIT;
    buf_printf(&b, "state.%s%s", part->name, node ? " on " : "");
    if (node)
        val_show(node, &b, 0);
    if (val_cstr(user) || val_get_bool(keys, "become", false))
        buf_printf(&b, " as %s", val_cstr(user) ? val_cstr(user) : "root");
    buf_addc(&b, ':');
    if (val_cstr(url))
        buf_printf(&b, " %s %s", val_get_str(val_get(st->doc, "http"), "method", "GET"), redact_str(a, val_cstr(url)));
    else if (!val_is(words, VAL_LIST))
        buf_printf(&b, " %s", script_is_long(st) && !to->is_verbose ? script_reference(a, st) : part->reading->text);
    for (size_t i = 0; val_is(words, VAL_LIST) && i < val_len(words); i++) {
        const char *word = val_at(words, i)->secret ? "***" : val_cstr(val_as_text(a, val_at(words, i)));
        const bool is_pattern = word && (strstr(word, "${{") || strstr(word, "<item>"));
        buf_printf(&b, " %s", !word ? "" : is_pattern ? redact_str(a, word) : quote_for_shell(a, word, !i));
    }
    const char *text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}

/* Returns what expressions usually read from one result: its value or its output, and a status that is not the usual one. */
static const char *describe_value(const struct notes *to, const struct part *part, const struct val *result) {
    const struct val *value = val_get(result, "value"), *status = val_get(result, "status");
    const bool is_request = part->reading->step.def != NULL;
    struct buf b = BUF_INIT;
    if (val_is_null(value))
        value = val_is(result, VAL_MAP) ? val_get(result, is_request ? "body" : "stdout") : result;
    if (val_cstr(value) && !value->secret) {
        char *text = arena_strdup(to->arena, redact_str(to->arena, val_cstr(value)));
        for (size_t len = strlen(text); len && strchr(" \r\n", text[len - 1]);)
            text[--len] = 0;
        value = *text ? val_str(to->arena, text) : NULL;
    }
    if (value)
        val_show(value, &b, to->is_verbose ? 0 : longest_value);
    if (val_is(status, VAL_INT) && (!value || !val_get_bool(result, "ok", true)))
        buf_printf(&b, value ? " (status %lld)" : "status %lld", (long long)status->integer);
    const char *text = b.len ? arena_strdup(to->arena, b.data) : val_get_bool(result, "ok", true) ? "no output" : "no answer";
    buf_done(&b);
    return text;
}

/* items: the text of a value → the list of the items that have it. */
static void add_values(struct notes *to, const struct val *items) {
    struct arena *a = to->arena;
    const size_t most = to->is_verbose ? SIZE_MAX : most_values;
    for (size_t i = 0; i < val_len(items) && i < most; i++) {
        const struct val *names = items->map.pairs[i].val;
        struct buf b = BUF_INIT;
        size_t k = 0;
        for (; k < val_len(names) && (to->is_verbose || k < most_names); k++)
            buf_printf(&b, "%s%s", k ? ", " : " for ", val_cstr(val_at(names, k)));
        if (k < val_len(names))
            buf_printf(&b, " and %zu more", val_len(names) - k);
        add_note(to, LOOK_PLAIN, arena_printf(a, "now%s: %s", b.data, items->map.pairs[i].key));
        buf_done(&b);
    }
    if (val_len(items) > most)
        add_note(to, LOOK_PLAIN, arena_printf(a, "and %zu other values (plan -v lists them)", val_len(items) - most));
}

static void add_reading(struct notes *to, const struct part *part, const struct val *value) {
    struct arena *a = to->arena;
    const bool has_items = part->reading->step.for_each && val_is(value, VAL_MAP) && !val_unobserved_why(value);
    const size_t most = to->is_verbose ? SIZE_MAX : most_unread;
    struct val *items = val_map_new(a);
    size_t unread = 0;
    if (!to->is_brief)
        add_note(to, LOOK_PLAIN, describe_reading(to, part));
    if (to->is_verbose && part->reading->parse)
        add_note(to, LOOK_PLAIN, arena_printf(a, "parse: %s", part->reading->parse->text));
    for (size_t i = 0; value && !val_unknown_provider(value) && i < (has_items ? val_len(value) : 1); i++) {
        const char *name = has_items ? value->map.pairs[i].key : NULL;
        const struct val *result = has_items ? value->map.pairs[i].val : value;
        const struct val *parsed = val_get(result, "value"); /* `parse` can fail alone */
        const char *why = val_unobserved_why(parsed ? parsed : result);
        if (why && unread++ < most)
            add_note(to, LOOK_WARN, arena_printf(a, "no value%s%s: %s", name ? " for " : "", name ? name : "", why));
        if (why || to->is_brief)
            continue;
        const char *text = describe_value(to, part, result);
        if (!val_get(items, text))
            val_map_set(a, items, text, val_list_new(a));
        if (name)
            val_list_add(a, (struct val *)(uintptr_t)val_get(items, text), val_str(a, name));
    }
    if (unread > most)
        add_note(to, LOOK_WARN, arena_printf(a, "no value for %zu more items", unread - most));
    add_values(to, items);
}

size_t plan_readings(struct arena *a, const struct plan *p, enum tree_form form, struct plan_note **ret) {
    struct notes notes = {.arena = a, .readings = p->readings, .is_verbose = form == TREE_VERBOSE,
                          .is_brief = form == TREE_BRIEF};
    for (const struct part *part = p->rb->parts; part && part < p->rb->parts + p->rb->nparts; part++) {
        const struct val *value = val_get(p->before, part->name);
        if (part->reading)
            add_reading(&notes, part, value);
        else if (val_unobserved_why(value) && !p->refused) /* a refusal names the fact that it lacks */
            add_note(&notes, LOOK_WARN, arena_printf(a, "state.%s has no value: %s", part->name, val_unobserved_why(value)));
    }
    *ret = notes.all;
    return notes.n;
}
