#define _GNU_SOURCE /* memmem */
#include "run/secret/secret.h"

#include "base/redact.h"

#include <ctype.h>
#include <string.h>

/* Secret outputs have a flag, so quorate never prints them. But a later command can print a value that it has received, or a
 * part of it. So quorate also masks the texts, the fields of their JSON, and the words that look like tokens.
 *
 * Masking has a price: quorate starts no command with a masked text among its arguments. So short fields such as "default"
 * are masked only when an expression selects them, and a text that the runbook or the site contains is never masked. */

enum {
    least_field = 6,   /* bytes of a field that no expression has selected */
    least_letters = 8, /* the same, if the field has only letters */
    least_line = 8,    /* as in redact_add */
    least_token = 12,  /* bytes of a word with letters and digits inside a longer text */
};

struct text {
    const char *s;
    size_t len;
};

/* ---- texts that are public already ---- */

static bool source_has(const struct source *src, struct text t) {
    return src && memmem(src->text, src->len, t.s, t.len);
}

static bool runbook_has(const struct runbook *rb, struct text t) {
    bool found = source_has(rb->src, t);
    for (size_t i = 0; !found && i < rb->nall; i++)
        found = rb->all[i]->sub && runbook_has(rb->all[i]->sub, t);
    return found;
}

static const struct val *child(const struct val *v, size_t i) {
    return v->kind == VAL_MAP ? v->map.pairs[i].val : v->list.items[i];
}

static bool value_has(const struct val *v, struct text t) {
    if (!v || v->secret)
        return false;
    bool found = val_cstr(v) && memmem(v->string.s, v->string.len, t.s, t.len);
    for (size_t i = 0; !found && i < val_len(v); i++)
        found = value_has(child(v, i), t);
    return found;
}

static bool is_public(const struct exec *x, struct text t) {
    const struct site *site = x->spec->ld->site;
    return runbook_has(x->run->rb, t) || (site && source_has(site->src, t)) || value_has(x->run->root.inputs, t);
}

/* ---- masking ---- */

static struct text trimmed(struct text t) {
    while (t.len && isspace((unsigned char)t.s[t.len - 1]))
        t.len--;
    for (; t.len && isspace((unsigned char)*t.s); t.s++)
        t.len--;
    return t;
}

/* Removes the text before the next separator from `rest`, and returns it. */
static struct text take_piece(struct text *rest, const char *separators) {
    struct text piece = {rest->s, 0};
    while (piece.len < rest->len && !strchr(separators, piece.s[piece.len]))
        piece.len++;
    const size_t taken = piece.len + (piece.len < rest->len);
    *rest = (struct text){rest->s + taken, rest->len - taken};
    return trimmed(piece);
}

static size_t count_bytes(struct text t, int (*is_counted)(int)) {
    size_t n = 0;
    for (size_t i = 0; i < t.len; i++)
        n += is_counted((unsigned char)t.s[i]) != 0;
    return n;
}

/* These functions return the reason why a text cannot be masked, or NULL. */
static const char *mask_piece(const struct exec *x, struct text t, size_t least) {
    const char *why = NULL;
    if (t.len >= least && !is_public(x, t))
        (void)redact_add(t.s, t.len, &why);
    return why;
}

static const char *mask_text(const struct exec *x, struct text t, size_t least) {
    bool has_public_line = false;
    for (struct text rest = t; rest.len && !has_public_line;) {
        const struct text line = take_piece(&rest, "\n");
        has_public_line = line.len >= least_line && is_public(x, line);
    }
    const char *why = has_public_line ? NULL : mask_piece(x, t, least); /* redact_add also masks each line */
    for (struct text rest = t; rest.len && has_public_line && !why;)
        why = mask_piece(x, take_piece(&rest, "\n"), least_line);
    for (struct text rest = t; rest.len && !why;) {
        const struct text word = take_piece(&rest, " \t\r\n\"',;:=&<>()[]{}");
        if (count_bytes(word, isalpha) && count_bytes(word, isdigit))
            why = mask_piece(x, word, least_token);
    }
    return why;
}

static const char *mask(const struct exec *x, struct arena *a, const struct val *v, bool is_field) {
    const char *why = NULL;
    if (val_unobserved_why(v) || v->kind == VAL_BOOL)
        return NULL;
    for (size_t i = 0; !why && i < val_len(v); i++)
        why = mask(x, a, child(v, i), true);
    v = val_as_text(a, v);
    if (!val_cstr(v))
        return why;
    const struct text t = trimmed((struct text){v->string.s, v->string.len});
    const size_t least = count_bytes(t, isalpha) == t.len ? least_letters : least_field;
    return mask_text(x, t, is_field ? least : REDACT_MIN);
}

static void mask_computed(void *ud, struct arena *a, const struct val *v) {
    (void)mask(ud, a, v, false); /* after a failure, the outputs from which v comes are still masked */
}

static void let_expressions_read(struct exec *x) {
    expr_read_secrets(x->spec->ld->sandbox, mask_computed, x);
}

const struct val *secret_mask_value(struct exec *x, struct arena *a, const struct val *v) {
    let_expressions_read(x);
    const char *why = mask(x, a, v, false);
    return why ? val_unobserved(a, why) : val_secret_output(a, v);
}

/* ---- the result of a step ---- */

/* The message of a failed command ends with its last line. An action can put anything into its message. */
static const char *safe_message(const struct step *st, const struct pending_event *h) {
    const long long status = val_get_int(h->value, "status", 0);
    if (!h->text || step_is_request(st)) /* host.http reads ctx.run.secret */
        return h->text;
    if (st->def)
        return arena_printf(h->arena, "%s did not succeed. quorate hides the reason, because the step is secret", st->def->name);
    if (!h->value || val_get(h->value, "failure")) /* the command has not started, or its outcome is unknown */
        return h->text;
    const char *end = status > 0 ? arena_printf(h->arena, "ended with status %lld", status) : "did not succeed";
    return arena_printf(h->arena, "the command %s. quorate hides its output, because the step is secret", end);
}

void secret_hide_result(struct live *l, struct pending_event *h) {
    const struct step *st = l->item->fan->step;
    if (!st->secret)
        return;
    let_expressions_read(l->x);
    arena_wipe(h->arena);
    h->text = safe_message(st, h);
    struct val *outputs = val_is(h->value, VAL_MAP) ? val_map_new(h->arena) : NULL;
    for (size_t i = 0; outputs && i < val_len(h->value); i++) {
        const struct val_pair *p = &h->value->map.pairs[i];
        const bool is_secret = step_output_is_secret(st, p->key) && !val_unobserved_why(p->val);
        val_map_set(h->arena, outputs, p->key, is_secret ? val_secret_output(h->arena, p->val) : p->val);
    }
    h->value = outputs;
}

static size_t text_size(const struct val *v) {
    size_t size = val_cstr(v) ? v->string.len : 1;
    for (size_t i = 0; i < val_len(v); i++)
        size += text_size(child(v, i));
    return size;
}

void secret_mask_result(struct live *l, struct pending_event *h) {
    if (!l->item->fan->step->secret)
        return;
    secret_found(l->x, l->item);
    const struct val *outputs = h->outcome == OUT_OK ? h->value : NULL;
    for (size_t i = 0; i < val_len(outputs); i++) {
        const struct val_pair *p = &outputs->map.pairs[i];
        if (!p->val->secret)
            continue;
        const char *why = text_size(p->val) > REDACT_MAX ? "a secret can have at most 32 KiB"
                                                         : mask(l->x, h->arena, p->val, !strcmp(p->key, "stderr"));
        if (!why)
            continue;
        why = arena_printf(h->arena, "no step can read the output %s of '%s', because quorate cannot mask it: %s", p->key,
                           l->item->path, why);
        live_note(l, why);
        h->value = val_map_with(h->arena, h->value, p->key, val_unobserved(h->arena, why));
    }
}
