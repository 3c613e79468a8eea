#include "lua/library/family.h"

#include "lua/library/library_priv.h"
#include "lua/library/rights.h"

#include <string.h>

enum { max_layers = 16 }; /* also ends the search if two families name each other as `below` */

const struct def *family_get(struct library *lib, const char *name, struct err *err) {
    struct family *f = name ? library_family(lib, name) : NULL;
    if (!f)
        return NULL;
    if (!f->is_searched) {
        struct entry *e = library_entry(lib, arena_printf(lib->arena, "%s.family", name), READER_SHIPPED);
        f->declaration = e && entry_can_be(lib, e, DEF_FAMILY, err_new(lib->arena)) ? e : NULL;
        f->is_searched = true;
    }
    if (!f->declaration || f->declaration->def)
        return f->declaration ? f->declaration->def : NULL;
    return entry_load(lib, lib->sandbox->L, f->declaration, err ? err : err_new(lib->arena));
}

size_t family_all(struct library *lib, const struct def *const **ret, struct err *err) {
    library_list(lib);
    const struct def **all = arena_array(lib->arena, const struct def *, map_count(lib->families) + 1);
    size_t n = 0;
    for (struct map_iter it = map_iter(lib->families); map_next(&it);) {
        const struct def *d = family_get(lib, it.key, err);
        if (!d)
            continue;
        size_t at = n++;
        for (; at && layer_cmp(lib, d->family, all[at - 1]->family) < 0; at--)
            all[at] = all[at - 1];
        all[at] = d;
    }
    *ret = all;
    return n;
}

const struct def *family_below(struct library *lib, const struct def *family) {
    return family_get(lib, val_get_str(family->decl, "below", NULL), NULL);
}

/* Stores the family and the layers below it, the lowest last. Returns their number. */
static size_t layers_from(struct library *lib, const struct def *family, const struct def *ret[max_layers]) {
    size_t n = 0;
    for (; family && n < max_layers; family = family_below(lib, family))
        ret[n++] = family;
    return n;
}

const struct def *family_lowest(struct library *lib, const struct def *family) {
    const struct def *layers[max_layers];
    const size_t n = layers_from(lib, family, layers);
    return n ? layers[n - 1] : NULL;
}

bool family_is_below_or_same(struct library *lib, const struct def *family, const char *name) {
    const struct def *layers[max_layers];
    for (size_t i = layers_from(lib, family_get(lib, name, NULL), layers); i > 0; i--)
        if (layers[i - 1] == family)
            return true;
    return false;
}

bool family_has_settings(const struct def *family) {
    return val_len(val_get(family->decl, "site")) || val_get_bool(family->decl, "tls", false);
}

bool family_shows_secrets(struct arena *a, const struct def *family, const char *url, const struct def *hook,
                          const struct val *asked, const struct val *granted) {
    if (!hook->own || (family->own && !strcmp(hook->family, family->family)))
        return true;
    const char *host = url ? strstr(url, "://") : NULL;
    if (!host)
        return false;
    const char *word = arena_printf(a, "http:%.*s", (int)strcspn(host + 3, "/?#"), host + 3);
    const char *after_address = strrchr(word, ']') ? strrchr(word, ']') : word + strlen("http:");
    if (!strchr(after_address, ':'))
        word = arena_printf(a, "%s:%d", word, strncmp(url, "https:", 6) ? 80 : 443);
    return right_in(asked, word) && right_in(granted, word);
}

static const struct def *layer_get(struct library *lib, const char *name) {
    const struct def *d = family_get(lib, name, NULL);
    return d && val_get(d->decl, "title") ? d : NULL;
}

bool layer_exists(struct library *lib, const char *name) {
    return layer_get(lib, name) && strcmp(name, CLUSTER_FAMILY) != 0;
}

struct place {
    int rank;                /* from 1 */
    const struct val *needs; /* a list of layers, or NULL */
};

void layer_place(struct library *lib, const char *cluster, const struct val *needs) {
    struct place *place = arena_new_of(lib->arena, struct place);
    lib->placed = lib->placed ? lib->placed : map_new(lib->arena);
    *place = (struct place){.rank = (int)map_count(lib->placed) + 1, .needs = needs};
    map_put(lib->placed, cluster, place);
}

static struct place place_of(const struct library *lib, const char *layer) {
    const struct place *place = lib->placed ? map_get(lib->placed, layer) : NULL;
    return place ? *place : (struct place){0};
}

void layer_add_needs(struct library *lib, const char *layer, struct map *to) {
    const struct def *family = family_get(lib, layer, NULL);
    const struct val *needs = place_of(lib, layer).needs;
    for (size_t i = 0; family && i <= val_len(needs); i++) {
        const char *need = val_cstr(i < val_len(needs) ? val_at(needs, i) : val_get(family->decl, "below"));
        if (need && !map_get(to, need)) {
            map_put(to, need, to);
            layer_add_needs(lib, need, to);
        }
    }
}

int layer_cmp(struct library *lib, const char *a, const char *b) {
    if (!a || !b)
        return !a - !b;
    const struct def *x[max_layers], *y[max_layers];
    size_t nx = layers_from(lib, layer_get(lib, a), x), ny = layers_from(lib, layer_get(lib, b), y);
    if (!nx || !ny)
        return nx || ny ? !nx - !ny : strcmp(a, b);
    for (; nx && ny; nx--, ny--) {
        const struct def *p = x[nx - 1], *q = y[ny - 1];
        const int order = place_of(lib, p->family).rank - place_of(lib, q->family).rank;
        if (order)
            return order;
        if (p != q) /* a site's system can run on a shipped one without saying so, but not the other way round */
            return p->own != q->own ? p->own - q->own : strcmp(p->family, q->family);
    }
    return (nx > 0) - (ny > 0);
}

const char *layer_name(struct library *lib, const char *layer) {
    const struct def *d = layer_get(lib, layer);
    return d ? val_get_str(d->decl, "title", layer) : layer;
}

const char *layer_member(struct library *lib, const char *layer) {
    const struct def *d = family_get(lib, layer, NULL);
    return d ? val_get_str(d->decl, "member", "member") : "member";
}
