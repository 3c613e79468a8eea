#include "value/yaml_edit.h"

#include "value/json.h"
#include "value/yaml.h"
#include "value/yaml_print.h"

#include <string.h>

void yaml_print_entries(const struct val *entries, const char *indent, const char *line_end, struct buf *out) {
    struct buf text = BUF_INIT;
    yaml_print(entries, &text);
    for (const char *line = text.data; *line; line += strcspn(line, "\n") + 1) {
        buf_adds(out, indent);
        buf_add(out, line, strcspn(line, "\n"));
        buf_adds(out, line_end);
    }
    buf_done(&text);
}

static const char *text_at(struct mark m) {
    return m.src->text + m.src->lines[m.line - 1] + m.col - 1;
}

static const char *end_of_line(const char *s) {
    return s + strcspn(s, "\r\n");
}

static const char *next_line(const char *s) {
    s = end_of_line(s);
    return s + (*s == '\r' && s[1] == '\n' ? 2 : *s != 0);
}

static const char *line_end_of(struct arena *a, const char *text) {
    const char *end = end_of_line(text);
    return *end ? arena_strndup(a, end, (size_t)(next_line(end) - end)) : "\n";
}

static const char *indent_of(struct arena *a, struct mark m) {
    return arena_printf(a, "%*s", (int)m.col - 1, "");
}

/* Adds the entries after the last line that is indented at least as far as the keys of the map. */
static void add_to_block(struct arena *a, const struct val *map, const struct val *entries, struct buf *out) {
    const struct mark first = map->map.pairs[0].mark;
    const char *text = first.src->text, *line_end = line_end_of(a, text), *after = next_line(text_at(first));
    for (const char *line = after; *line; line = next_line(line)) {
        const size_t indent = strspn(line, " ");
        if (line + strspn(line, " \t") == end_of_line(line))
            continue;
        if (indent >= first.col - 1)
            after = next_line(line);
        else if (line[indent] != '#')
            break;
    }
    buf_add(out, text, (size_t)(after - text));
    if (after[-1] != '\n' && after[-1] != '\r')
        buf_adds(out, line_end);
    yaml_print_entries(entries, indent_of(a, first), line_end, out);
    buf_adds(out, after);
}

/* Returns the position of the closing quote, or of the last byte. */
static const char *skip_quoted(const char *s) {
    const char quote = *s;
    while (s[1] && *++s != quote)
        s += quote == '"' && *s == '\\' && s[1];
    return s;
}

/* Returns the bracket that closes the flow map at `s`, or NULL. *ret_last: the last byte before it that is neither white
 * space nor part of a comment. */
static const char *find_closing(const char *s, const char **ret_last) {
    *ret_last = s;
    for (int depth = 0; *s; s++) {
        if (*s == '#' && strchr(" \t\r\n", s[-1])) {
            s = end_of_line(s) - 1;
            continue;
        }
        if ((*s == '"' || *s == '\'') && strchr("{[,:'", **ret_last))
            s = skip_quoted(s);
        depth += (*s == '{' || *s == '[') - (*s == '}' || *s == ']');
        if (!depth)
            return s;
        if (!strchr(" \t\r\n", *s))
            *ret_last = s;
    }
    return NULL;
}

/* Prints the entries as JSON, which is valid in a flow map. So a file in JSON stays JSON. */
static void add_to_flow(struct arena *a, const struct val *map, const char *opening, const struct val *entries, struct buf *out) {
    const char *text = map->mark.src->text, *last, *closing = find_closing(opening, &last);
    if (!closing)
        return;
    const bool has_lines = val_len(map) && end_of_line(last) < closing;
    const char *at = has_lines ? end_of_line(last) : last + 1;
    const char *gap = has_lines ? arena_printf(a, "%s%s", line_end_of(a, text), indent_of(a, map->map.pairs[0].mark)) : " ";
    buf_add(out, text, (size_t)(last + 1 - text));
    buf_adds(out, *last == ',' || last == opening ? "" : ",");
    buf_add(out, last + 1, (size_t)(at - last - 1));
    for (size_t i = 0; i < val_len(entries); i++) {
        buf_printf(out, "%s%s", i ? "," : "", gap);
        json_print(val_str(a, entries->map.pairs[i].key), JSON_COMPACT, out);
        buf_adds(out, ": ");
        json_print(entries->map.pairs[i].val, JSON_COMPACT, out);
    }
    buf_adds(out, at);
}

static const struct val *joined(struct arena *a, const struct val *map, const struct val *entries) {
    struct val *all = val_map_new(a);
    for (size_t i = 0; i < val_len(map) + val_len(entries); i++) {
        const struct val_pair *p = i < val_len(map) ? &map->map.pairs[i] : &entries->map.pairs[i - val_len(map)];
        val_map_set(a, all, p->key, p->val);
    }
    return all;
}

bool yaml_add_entries(struct arena *a, const struct source *src, const struct val *doc, const char *key,
                      const struct val *entries, struct buf *out) {
    const struct val *map = val_get(doc, key), *now;
    if (!val_is(map, VAL_MAP))
        return false;
    const char *start = text_at(map->mark);
    if (*start == '&') { /* the position of a map is that of its anchor */
        start += strcspn(start, " \t\r\n");
        start += strspn(start, " \t");
    }
    struct buf b = BUF_INIT;
    if (*start == '{')
        add_to_flow(a, map, start, entries, &b);
    else if (val_len(map))
        add_to_block(a, map, entries, &b);
    const bool ok = b.len && yaml_parse(a, source_new(a, src->name, b.data, b.len), NULL, &now, err_new(a)) &&
                    val_equal(now, val_map_with(a, doc, key, joined(a, map, entries)));
    if (ok)
        buf_add(out, b.data, b.len);
    buf_done(&b);
    return ok;
}
