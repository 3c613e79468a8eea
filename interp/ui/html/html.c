#include "ui/html/html.h"

#include "base/redact.h"
#include "value/redacted.h"

#include <assert.h>
#include <string.h>

/* ---- values ---- */

static bool is_present(const struct val *v) {
    if (val_is(v, VAL_LIST) || val_is(v, VAL_MAP))
        return val_len(v) > 0;
    return val_is(v, VAL_BOOL) ? v->boolean : val_is(v, VAL_STRING) ? v->string.len > 0 : !val_is_null(v);
}

void html_set(struct arena *a, struct val *map, const char *key, const char *text) {
    val_map_set_text(a, map, key, text);
}

void html_set_number(struct arena *a, struct val *map, const char *key, int64_t n) {
    val_map_set(a, map, key, val_int(a, n));
}

void html_set_flag(struct arena *a, struct val *map, const char *key, bool flag) {
    val_map_set(a, map, key, val_bool(a, flag));
}

void html_append(struct arena *a, struct val *map, const char *key, const struct val *v) {
    if (!val_get(map, key))
        val_map_set(a, map, key, val_list_new(a));
    val_list_add(a, (struct val *)(uintptr_t)val_get(map, key), v);
}

struct val *html_add(struct arena *a, struct val *map, const char *key, const char *label, const char *text) {
    struct val *entry = val_map_new(a);
    html_set(a, entry, "label", label);
    html_set(a, entry, "text", text);
    html_append(a, map, key, entry);
    return entry;
}

void html_add_link(struct arena *a, struct val *item, size_t number) {
    const bool has_links = val_get(item, "links");
    html_set(a, item, "links_label", has_links ? "Steps" : "Step");
    html_set_number(a, html_add(a, item, "links", has_links ? "," : NULL, NULL), "number", (int64_t)number);
}

const char *html_value_text(struct arena *a, const struct val *v, size_t max) {
    if (!is_present(v))
        return NULL;
    struct buf b = BUF_INIT;
    val_show(redacted(a, v), &b, max);
    const char *text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}

const char *html_sentence(struct arena *a, const char *text) {
    const size_t n = text ? strlen(text) : 0;
    return !n || strchr(".!?", text[n - 1]) ? text : arena_printf(a, "%s.", text);
}

/* ---- templates ---- */

/* Masks the text before it splits the lines, because a secret can have several lines. */
static void add_escaped(const struct val *v, struct buf *out) {
    struct buf text = BUF_INIT, masked = BUF_INIT;
    val_show(v, &text, 0);
    redact_text(text.data, text.len, &masked);
    buf_clear(&text);
    for (size_t i = 0, start = 0; i <= masked.len; i++)
        if (i == masked.len || masked.data[i] == '\n') {
            buf_adds(&text, start ? "\n" : "");
            buf_add_visible(&text, masked.data + start, i - start);
            start = i + 1;
        }
    for (const char *c = text.data; *c; c++) {
        const char *entity = *c == '<' ? "&lt;" : *c == '>' ? "&gt;" : *c == '&' ? "&amp;" : *c == '"' ? "&quot;" : NULL;
        buf_add(out, entity ? entity : c, entity ? strlen(entity) : 1);
    }
    buf_done(&text);
    buf_done(&masked);
}

static void add_markup(const char *from, const char *to, struct buf *out) {
    for (; from < to; from++)
        if ((*from != ' ' && *from != '\n') || (out->len && out->data[out->len - 1] != '\n'))
            buf_addc(out, *from);
}

static const char *find_template(const struct embedded_file *f, const char *name) {
    static const char folder[] = "interp/ui/html/";
    while (f->name && (strncmp(f->name, folder, sizeof folder - 1) != 0 || strcmp(f->name + sizeof folder - 1, name) != 0))
        f++;
    assert(f->name);
    return (const char *)f->data;
}

/* Renders up to the end of the section, and returns the position after it. section: "" for a whole template. out: NULL to skip the section. */
static const char *render(const struct embedded_file *files, const char *at, const char *section, const struct val *data, struct buf *out) {
    for (;;) {
        const char *tag = strstr(at, "{{");
        if (out)
            add_markup(at, tag ? tag : at + strlen(at), out);
        if (!tag) {
            assert(!*section);
            return "";
        }
        const char sign = tag[2], *name = tag + 2 + (strchr("#?^/>", sign) != NULL);
        const size_t len = strcspn(name, "}");
        char key[32] = "";
        assert(len < sizeof key && name[len]);
        memcpy(key, name, len);
        at = name + len + 2;
        const struct val *v = out ? val_get(data, key) : NULL;
        if (sign == '/') {
            assert(!strcmp(key, section));
            return at;
        }
        if (sign == '#' && val_is(v, VAL_LIST) && val_len(v)) {
            const char *content = at;
            for (size_t i = 0; i < val_len(v); i++)
                at = render(files, content, key, val_at(v, i), out);
        } else if (strchr("#?^", sign)) {
            at = render(files, at, key, sign == '#' ? v : data, is_present(v) == (sign != '^') ? out : NULL);
        } else if (out && sign == '>') {
            render(files, find_template(files, key), "", data, out);
        } else if (out && is_present(v)) {
            add_escaped(v, out);
        }
    }
}

void html_render(const struct embedded_file *files, const struct val *page, struct buf *out) {
    render(files, find_template(files, "page.html"), "", page, out);
}
