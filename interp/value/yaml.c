#include "value/yaml.h"

#include "base/map.h"
#include "base/utf8.h"
#include "value/yaml_scalar.h"
#include "value/yaml_surrogates.h"

#include <string.h>
#include <yaml.h>

const struct yaml_limits yaml_default_limits = {.max_bytes = 16 << 20, .max_depth = 64, .max_nodes = 1000000};

enum { most_text = 64 << 20 }; /* in bytes. Journals and Lua get a copy of the text for each alias */

/* The value of an anchor. val is NULL until the value is complete. If val is still NULL at an alias, the value would contain itself. */
struct anchor {
    const struct val *val;
    size_t nodes, depth; /* the number of values in val, and its nesting depth, after all aliases are expanded */
    size_t text;         /* the bytes of all texts in val. Until val is complete: reader.text at its start */
};

struct frame {
    struct val *container;
    bool has_key;
    char *key;
    struct mark key_mark;
    struct anchor *anchor;
    const char *own_tag; /* see find_own_tag */
    bool merges;         /* the current key is <<, so its value is merged into the container */
    const struct val *merged; /* the value of <<, or NULL */
    size_t merged_at;    /* the number of keys before << */
    struct mark merged_mark;
    size_t nodes, depth;
};

struct reader {
    struct arena *arena;
    const struct source *src;
    struct err *err;
    const struct yaml_limits *limits;
    const size_t *lines; /* the offset of each line's first byte, and a last entry after the end of the text */
    size_t nlines;
    size_t bom;          /* length of the byte order mark, which quorate does not pass to libyaml */
    struct {
        size_t line, column, off;
    } near;              /* the last converted position. The next search starts at this position, because a line can have several megabytes */
    struct map *anchors;
    struct frame *stack;
    size_t depth;        /* frames in use */
    const struct val *root;
    struct val *documents; /* only with is_stream */
    size_t nodes;
    size_t text;         /* the bytes of all keys and scalars so far, after all aliases are expanded */
    bool expanded;       /* the document contains an alias */
    bool stopped;        /* parsing cannot continue after an error */
};

/* ---- positions. quorate assumes that libyaml counts columns in characters. struct mark counts bytes ---- */

static bool continues(const struct reader *r, size_t off) {
    return off < r->src->len && ((unsigned char)r->src->text[off] & 0xc0) == 0x80;
}

static size_t offset_of(struct reader *r, yaml_mark_t m) {
    if (m.line >= r->nlines)
        return r->src->len;
    if (r->near.line != m.line || m.column == 0) {
        r->near.line = m.line;
        r->near.column = 0;
        r->near.off = r->lines[m.line] + (m.line ? 0 : r->bom);
    }
    for (; r->near.column > m.column; r->near.column--)
        do
            r->near.off--;
        while (continues(r, r->near.off));
    for (; r->near.column < m.column && r->near.off < r->src->len && r->src->text[r->near.off] != '\n'; r->near.column++)
        do
            r->near.off++;
        while (continues(r, r->near.off));
    return r->near.off;
}

static struct mark mark_of(struct reader *r, yaml_mark_t start, yaml_mark_t end) {
    if (start.line >= r->nlines)
        return mark_at(r->src, r->src->len, 1);
    const size_t from = offset_of(r, start), to = offset_of(r, end);
    struct mark m = {.src = r->src, .line = (uint32_t)start.line + 1, .col = (uint32_t)(from - r->lines[start.line] + 1), .len = 1};
    size_t stop = r->lines[start.line + 1] - 1; /* the end of the line */
    if (stop > from && r->src->text[stop - 1] == '\r')
        stop--;
    if (stop > to)
        stop = to;
    if (stop > from)
        m.len = (uint32_t)(stop - from);
    return m;
}

static struct diag *fail(struct reader *r, struct mark at, const char *code, const char *message) {
    r->stopped = true;
    return err_add(r->err, at, code, "%s", message);
}

/* ---- before parsing: invalid characters ---- */

enum { byte_order_mark = 0xfeff };

static bool separates(uint32_t c) {
    return c == 0x85 || c == 0x2028 || c == 0x2029 || c == byte_order_mark;
}

static bool bad_utf8(struct reader *r, size_t i) {
    const unsigned char c = (unsigned char)r->src->text[i], next = (unsigned char)r->src->text[i + 1];
    struct diag *d = err_add(r->err, mark_at(r->src, i, 1), "invalid-utf8", "this byte (\\x%02x) is not valid UTF-8", c);
    if (!i && ((c == 0xff && next == 0xfe) || (c == 0xfe && next == 0xff)))
        diag_hint(r->err, d, "the file looks like damaged UTF-16. Save it again as UTF-8");
    else
        diag_hint(r->err, d, "save the file as UTF-8");
    return false;
}

static bool bytes_fine(struct reader *r) {
    const char *text = r->src->text;
    const size_t len = r->src->len;
    uint32_t c;
    if (utf8_decode(text, len, &c) == 3 && c == byte_order_mark)
        r->bom = r->near.off = 3;
    for (size_t i = r->bom, n; i < len; i += n) {
        c = (unsigned char)text[i];
        n = c < 0x80 ? 1 : utf8_decode(text + i, len - i, &c);
        if (!n)
            return bad_utf8(r, i);
        if (c >= 0x20 && c < 0x7f)
            continue;
        const bool lone_cr = c == '\r' && text[i + 1] != '\n';
        if (separates(c)) {
            err_add(r->err, mark_at(r->src, i, n), "yaml-syntax", "there is an invisible line separator or byte order mark here. Remove it");
            return false;
        }
        if ((c < 0xa0 && c != '\t' && c != '\n' && c != '\r') || lone_cr) {
            struct diag *d = err_add(r->err, mark_at(r->src, i, n), "yaml-syntax", "the control character \\x%02x is not allowed here", (unsigned)c);
            if (lone_cr)
                diag_hint(r->err, d, "end each line with \\n or \\r\\n");
            else if (!c)
                diag_hint(r->err, d, "is this a text file?");
            return false;
        }
    }
    return true;
}

static void find_lines(struct reader *r) {
    size_t n = 1;
    for (size_t i = 0; i < r->src->len; i++)
        n += r->src->text[i] == '\n';
    size_t *lines = arena_array(r->arena, size_t, n + 1);
    for (size_t i = 0, k = 1; i < r->src->len; i++)
        if (r->src->text[i] == '\n')
            lines[k++] = i + 1;
    lines[n] = r->src->len + 1;
    r->lines = lines;
    r->nlines = n;
}

/* Returns a copy of a tag such as !reset, if the caller accepts these. Otherwise NULL. */
static const char *find_own_tag(struct reader *r, const yaml_char_t *tag) {
    if (!r->limits->is_stream || !tag || tag[0] != '!' || !tag[1])
        return NULL;
    return arena_strdup(r->arena, (const char *)tag);
}

static const struct val *with_own_tag(struct reader *r, const char *tag, const struct val *v) {
    if (!tag)
        return v;
    struct val *map = val_map_new(r->arena);
    val_map_set(r->arena, map, tag, v);
    return map;
}

static const struct val *scalar(struct reader *r, const yaml_event_t *e, struct mark at) {
    const char *own_tag = find_own_tag(r, e->data.scalar.tag);
    const struct yaml_text t = {.s = (const char *)e->data.scalar.value, .len = e->data.scalar.length,
                                .tag = own_tag ? NULL : (const char *)e->data.scalar.tag,
                                .plain = e->data.scalar.style == YAML_PLAIN_SCALAR_STYLE, .mark = at,
                                .is_data = r->limits->is_data};
    return with_own_tag(r, own_tag, yaml_scalar(r->arena, &t, r->err));
}

/* ---- the tree ---- */

static bool count(struct reader *r, size_t nodes, size_t depth, struct mark at) {
    r->nodes += nodes;
    if (r->nodes > r->limits->max_nodes) {
        if (r->expanded)
            fail(r, at, "alias-limit", arena_printf(r->err->arena, "the aliases expand the document to more than %zu values", r->limits->max_nodes));
        else
            fail(r, at, "too-large", arena_printf(r->err->arena, "the document has more than %zu values", r->limits->max_nodes));
        return false;
    }
    if (r->depth + depth > r->limits->max_depth) {
        fail(r, at, "too-deep", arena_printf(r->err->arena, "the document is nested deeper than %zu levels", r->limits->max_depth));
        return false;
    }
    return true;
}

/* Stores the value of <<. on_close merges the value later, because the map's own keys take precedence and can come after <<. */
static void merge_later(struct reader *r, struct frame *f, const struct val *v) {
    bool fits = v->kind == VAL_MAP || v->kind == VAL_LIST;
    for (size_t i = 0; v->kind == VAL_LIST && i < v->list.n; i++)
        fits &= v->list.items[i]->kind == VAL_MAP;
    if (f->merged) {
        struct diag *d = err_add(r->err, f->key_mark, "duplicate-key", "the key '<<' appears twice");
        diag_hint(r->err, d, "merge several maps with one key, as in <<: [*a, *b]");
        diag_note(r->err, d, "the key first appears in line %u", f->merged_mark.line);
    } else if (!fits) {
        struct diag *d = err_add(r->err, f->key_mark, "merge", "the key '<<' needs a map or a list of maps, not %s", val_kind_name(v->kind));
        diag_hint(r->err, d, "write `<<: *anchor`. If << is a normal key, put it in quotes");
    }
    f->merged = v;
    f->merged_at = f->container->map.n;
    f->merged_mark = f->key_mark;
}

static void add_missing(struct arena *a, struct val *map, const struct val *own, const struct val *from) {
    for (size_t i = 0; i < val_len(from) && from->kind == VAL_MAP; i++) {
        const struct val_pair *p = &from->map.pairs[i];
        if (!val_pair(own, p->key) && !val_pair(map, p->key))
            val_map_set_marked(a, map, p->key, p->mark, p->val);
    }
}

/* Returns the map with the merged keys at the place of <<. If several merged maps have the same key, the first map takes precedence. */
static struct val *with_merged(struct arena *a, const struct frame *f) {
    const struct val *own = f->container;
    struct val *map = val_map_new(a);
    map->mark = own->mark;
    for (size_t i = 0; i <= own->map.n; i++) {
        if (i == f->merged_at) {
            add_missing(a, map, own, f->merged);
            for (size_t k = 0; f->merged->kind == VAL_LIST && k < f->merged->list.n; k++)
                add_missing(a, map, own, f->merged->list.items[k]);
        }
        if (i < own->map.n)
            val_map_set_marked(a, map, own->map.pairs[i].key, own->map.pairs[i].mark, own->map.pairs[i].val);
    }
    return map;
}

/* Adds a finished value to its list or map, or makes it the root of the document. */
static void place(struct reader *r, const struct val *v, size_t nodes, size_t depth) {
    if (!r->depth) {
        r->root = v;
        if (r->documents && !val_is_null(v))
            val_list_add(r->arena, r->documents, v);
        return;
    }
    struct frame *f = &r->stack[r->depth - 1];
    f->nodes += nodes;
    if (depth + 1 > f->depth)
        f->depth = depth + 1;
    if (f->container->kind == VAL_LIST) {
        val_list_add(r->arena, f->container, v);
        return;
    }
    const struct val_pair *before = val_pair(f->container, f->key);
    if (f->merges) {
        merge_later(r, f, v);
    } else if (before) {
        struct diag *d = err_add(r->err, f->key_mark, "duplicate-key", "the key '%s' appears twice", f->key);
        diag_note(r->err, d, "the key first appears in line %u", before->mark.line);
    } else {
        val_map_set_marked(r->arena, f->container, f->key, f->key_mark, v);
    }
    f->has_key = false;
}

static bool wants_key(const struct reader *r) {
    return r->depth && r->stack[r->depth - 1].container->kind == VAL_MAP && !r->stack[r->depth - 1].has_key;
}

static void not_a_key(struct reader *r, struct mark at) {
    struct diag *d = fail(r, at, "key-not-scalar", "a key must be a string, not a list, a map or an alias");
    if (at.line <= r->nlines && at.src->text[r->lines[at.line - 1] + at.col - 1] == '{')
        diag_hint(r->err, d, "write an expression as \"${{ … }}\". The quotes are needed if the value begins with ${{");
}

static struct anchor *anchor_new(struct reader *r, const yaml_char_t *name) {
    if (!name)
        return NULL;
    struct anchor *an = arena_new_of(r->arena, struct anchor);
    an->text = r->text;
    map_put(r->anchors, (const char *)name, an);
    return an;
}

static void on_scalar(struct reader *r, const yaml_event_t *e, struct mark at) {
    const char *text = (const char *)e->data.scalar.value;
    r->text += e->data.scalar.length;
    if (wants_key(r)) {
        struct frame *f = &r->stack[r->depth - 1];
        if (strlen(text) != e->data.scalar.length) {
            fail(r, at, "key-not-scalar", "a key must not contain a NUL character");
            return;
        }
        f->key = arena_strdup(r->arena, text);
        f->key_mark = at;
        f->has_key = true;
        f->merges = !strcmp(text, "<<") && e->data.scalar.style == YAML_PLAIN_SCALAR_STYLE && !e->data.scalar.tag;
        struct anchor *an = anchor_new(r, e->data.scalar.anchor);
        if (an)
            *an = (struct anchor){.val = val_marked(r->arena, scalar(r, e, at), at), .nodes = 1, .depth = 1, .text = e->data.scalar.length};
        return;
    }
    if (!count(r, 1, 1, at))
        return;
    const struct val *v = val_marked(r->arena, scalar(r, e, at), at);
    struct anchor *an = anchor_new(r, e->data.scalar.anchor);
    if (an)
        *an = (struct anchor){.val = v, .nodes = 1, .depth = 1, .text = e->data.scalar.length};
    place(r, v, 1, 1);
}

static void on_alias(struct reader *r, const yaml_event_t *e, struct mark at) {
    const char *name = (const char *)e->data.alias.anchor;
    const struct anchor *an = map_get(r->anchors, name);
    r->expanded = true;
    if (wants_key(r)) {
        not_a_key(r, at);
    } else if (!an) {
        struct diag *d = err_add(r->err, at, "unknown-anchor", "the anchor '&%s' does not exist before this alias", name);
        diag_hint(r->err, d, "if the text is not an alias, put it in quotes");
        place(r, val_null(), 1, 1);
    } else if (!an->val) {
        fail(r, at, "alias-limit", "this alias is inside its own anchor, so the value would contain itself");
    } else if (r->text + an->text > most_text) {
        fail(r, at, "alias-limit", arena_printf(r->err->arena, "the aliases expand the document to more than %d MiB of text", most_text >> 20));
    } else if (count(r, an->nodes, an->depth, at)) {
        r->text += an->text;
        place(r, an->val, an->nodes, an->depth);
    }
}

static void on_open(struct reader *r, struct val *container, const yaml_char_t *anchor, const yaml_char_t *tag, struct mark at) {
    const char *own_tag = find_own_tag(r, tag);
    const char *core_tag = container->kind == VAL_LIST ? "tag:yaml.org,2002:seq" : "tag:yaml.org,2002:map";
    if (!own_tag)
        yaml_check_tag((const char *)tag, core_tag, at, r->err);
    if (wants_key(r)) {
        not_a_key(r, at);
        return;
    }
    if (!count(r, 1, 1, at))
        return;
    container->mark = at;
    r->stack[r->depth++] =
        (struct frame){.container = container, .anchor = anchor_new(r, anchor), .own_tag = own_tag, .nodes = 1, .depth = 1};
}

static void on_close(struct reader *r) {
    struct frame f = r->stack[--r->depth];
    if (f.merged)
        f.container = with_merged(r->arena, &f);
    const struct val *v = with_own_tag(r, f.own_tag, f.container);
    if (f.anchor)
        *f.anchor = (struct anchor){.val = v, .nodes = f.nodes, .depth = f.depth, .text = r->text - f.anchor->text};
    place(r, v, f.nodes, f.depth);
}

/* ---- syntax errors, with hints for the usual mistakes ---- */

/* Finds a character that looks like a space or a quote at the start of a line or of a value. The parser treats this character as ordinary text, so the syntax
 * error often appears in a later line. Searches from the line in which the unfinished construct began (context_mark), or from the line before the error. */
static bool find_lookalike(struct reader *r, const yaml_parser_t *p) {
    const size_t last = p->problem_mark.line < r->nlines ? p->problem_mark.line : r->nlines - 1;
    const size_t first = p->context && p->context_mark.line < last ? p->context_mark.line : last ? last - 1 : 0;
    char before = '\n'; /* the last character that is not a space */
    for (size_t i = r->lines[first], n; i < r->src->len && i < r->lines[last + 1]; i += n) {
        uint32_t c = 0;
        const char *use, *name;
        n = utf8_decode(r->src->text + i, r->src->len - i, &c);
        name = utf8_lookalike(c, &use);
        if (name && strchr("\n:-[{,", before)) {
            struct diag *d = err_add_lookalike(r->err, mark_at(r->src, i, n), "yaml-syntax",
                                               "there is %s here, which YAML reads as a letter", name);
            diag_hint(r->err, d, "use %s instead", use);
            return true;
        }
        if (c != ' ' && c != '\t' && c != '\r')
            before = r->src->text[i];
    }
    return false;
}

static void syntax_error(struct reader *r, const yaml_parser_t *p) {
    if (p->error == YAML_MEMORY_ERROR) /* not an error in the text */
        mem_none();
    const char *problem = p->problem ? p->problem : "the text is not valid YAML";
    if (p->error == YAML_READER_ERROR) {
        err_add(r->err, mark_at(r->src, r->bom + p->problem_offset, 1), "yaml-syntax", "%s", problem);
        return;
    }
    if (p->context && !strcmp(p->context, "while scanning a quoted scalar") && strstr(problem, "end of stream")) {
        struct diag *d = err_add(r->err, mark_of(r, p->context_mark, p->context_mark), "yaml-syntax", "the quoted text that begins here has no closing quote");
        diag_hint(r->err, d, "add the closing quote");
        return;
    }
    if (find_lookalike(r, p))
        return;
    const size_t off = offset_of(r, p->problem_mark);
    const struct mark at = mark_of(r, p->problem_mark, p->problem_mark);
    if (off < r->src->len && r->src->text[off] == '\t' && (strstr(problem, "tab character") || strstr(problem, "cannot start any token"))) {
        struct diag *d = err_add(r->err, at, "tab-indentation", "the indentation contains a tab");
        diag_hint(r->err, d, "indent with spaces");
        return;
    }
    if (!strncmp(r->src->text + off, "```", 3)) {
        diag_hint(r->err, err_add(r->err, at, "yaml-syntax", "this line is Markdown, not YAML"), "remove the lines that begin with ```");
        return;
    }
    static const struct {
        const char *part, *hint;
    } hints[] = {
        {"mapping values are not allowed", "in YAML, a colon and a space begin a value. Put the text in quotes"},
        {"could not find expected ':'", "is a colon or a quote missing?"},
        {"did not find expected key", "is the indentation right, and is every quote closed?"},
        {"did not find expected '-' indicator", "is the indentation right?"},
        {"cannot start any token", "put the text in quotes"},
        {"unexpected end of stream", "is a bracket still open?"},
        {"expected alphabetic or numeric character", "a * or & begins an alias or an anchor. Put the text in quotes"},
        {"invalid Unicode character escape", "an escape from \\ud800 to \\udfff is only half of a character. Write both halves"},
        {"found undefined tag", "put the text in quotes"},
        {"did not find expected ',' or", "is a comma or a closing bracket missing?"},
    };
    struct diag *d = err_add(r->err, at, "yaml-syntax", "%s", problem);
    for (size_t i = 0; i < sizeof hints / sizeof *hints; i++)
        if (strstr(problem, hints[i].part))
            diag_hint(r->err, d, "%s", hints[i].hint);
    if (p->context && p->context_mark.line != p->problem_mark.line)
        diag_note(r->err, d, "%s, which began in line %zu", p->context, p->context_mark.line + 1);
}

static void event(struct reader *r, const yaml_event_t *e, size_t *documents) {
    const struct mark at = mark_of(r, e->start_mark, e->end_mark);
    switch (e->type) {
    case YAML_DOCUMENT_START_EVENT:
        if (++*documents == 2 && !r->limits->is_stream) {
            struct diag *d = fail(r, at, "second-document", "a second document begins here");
            diag_hint(r->err, d, "a file can have only one document");
        }
        break;
    case YAML_SCALAR_EVENT:
        on_scalar(r, e, at);
        break;
    case YAML_ALIAS_EVENT:
        on_alias(r, e, at);
        break;
    case YAML_SEQUENCE_START_EVENT:
        on_open(r, val_list_new(r->arena), e->data.sequence_start.anchor, e->data.sequence_start.tag, at);
        break;
    case YAML_MAPPING_START_EVENT:
        on_open(r, val_map_new(r->arena), e->data.mapping_start.anchor, e->data.mapping_start.tag, at);
        break;
    case YAML_SEQUENCE_END_EVENT:
    case YAML_MAPPING_END_EVENT:
        on_close(r);
        break;
    default:
        break;
    }
}

static void parse(struct reader *r) {
    yaml_parser_t p;
    if (!yaml_parser_initialize(&p))
        mem_none();
    yaml_parser_set_encoding(&p, YAML_UTF8_ENCODING);
    const char *text = yaml_join_surrogates(r->arena, r->src->text + r->bom);
    yaml_parser_set_input_string(&p, (const unsigned char *)text, r->src->len - r->bom);
    size_t documents = 0;
    for (bool more = true; more && !r->stopped;) {
        yaml_event_t e;
        if (!yaml_parser_parse(&p, &e)) {
            syntax_error(r, &p);
            break;
        }
        event(r, &e, &documents);
        more = e.type != YAML_STREAM_END_EVENT;
        yaml_event_delete(&e);
    }
    yaml_parser_delete(&p);
}

bool yaml_parse(struct arena *a, const struct source *src, const struct yaml_limits *limits, const struct val **ret, struct err *err) {
    struct reader r = {.arena = a, .src = src, .err = err, .limits = limits ? limits : &yaml_default_limits, .anchors = map_new(a)};
    const size_t errors = err->nerrors;
    if (src->len > r.limits->max_bytes) {
        err_add(err, mark_whole(src), "too-large", "the file has %zu bytes, but quorate accepts at most %zu", src->len, r.limits->max_bytes);
        return false;
    }
    if (!bytes_fine(&r))
        return false;
    find_lines(&r);
    r.stack = arena_array(a, struct frame, r.limits->max_depth + 1);
    if (r.limits->is_stream)
        r.documents = val_list_new(a);
    parse(&r);
    if (r.documents)
        r.root = r.documents;
    if (err->nerrors == errors && val_is_null(r.root))
        err_add(err, mark_whole(src), "empty-file", "the file has no content");
    if (err->nerrors != errors)
        return false;
    *ret = r.root;
    return true;
}
