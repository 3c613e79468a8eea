#include "value/yaml.h"

#include "base/map.h"
#include "value/yaml_scalar.h"
#include "value/yaml_source.h"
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
    struct yaml_source source;
    struct err *err;
    const struct yaml_limits *limits;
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

static struct diag *fail(struct reader *r, struct mark at, const char *code, const char *message) {
    r->stopped = true;
    return err_add(r->err, at, code, "%s", message);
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
    val_map_set(r->arena, map, tag, val_is_null(v) ? val_bool(r->arena, false) : v); /* Lua does not list a key with null */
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
    if (at.line <= r->source.nlines && at.src->text[r->source.lines[at.line - 1] + at.col - 1] == '{')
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

static void event(struct reader *r, const yaml_event_t *e, size_t *documents) {
    const struct mark at = yaml_source_mark(&r->source, e->start_mark, e->end_mark);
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
    const char *text = yaml_join_surrogates(r->arena, r->source.src->text + r->source.bom);
    yaml_parser_set_input_string(&p, (const unsigned char *)text, r->source.src->len - r->source.bom);
    size_t documents = 0;
    for (bool more = true; more && !r->stopped;) {
        yaml_event_t e;
        if (!yaml_parser_parse(&p, &e)) {
            yaml_source_explain(&r->source, &p);
            break;
        }
        event(r, &e, &documents);
        more = e.type != YAML_STREAM_END_EVENT;
        yaml_event_delete(&e);
    }
    yaml_parser_delete(&p);
}

bool yaml_parse(struct arena *a, const struct source *src, const struct yaml_limits *limits, const struct val **ret, struct err *err) {
    struct reader r = {.arena = a, .err = err, .limits = limits ? limits : &yaml_default_limits, .anchors = map_new(a)};
    const size_t errors = err->nerrors;
    if (src->len > r.limits->max_bytes) {
        err_add(err, mark_whole(src), "too-large", "the file has %zu bytes, but quorate accepts at most %zu", src->len, r.limits->max_bytes);
        return false;
    }
    if (!yaml_source_open(&r.source, a, src, err))
        return false;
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
