#include "plan/explore/alike.h"

#include "base/buf.h"
#include "base/map.h"

#include <string.h>

struct bearer { /* lists the event-choice pairs that share a name. Several machines can have the same host name */
    struct event_choice *way;
    struct bearer *next;
};

struct alike {
    struct arena *arena;
    struct map *used;    /* the names that alike_use has marked */
    struct map *bearers; /* name → struct bearer */
    struct map *ways;    /* key (the event, the choice and its other names) → event-choice pair */
    const char **texts;  /* the texts from alike_use_text */
    size_t ntexts, cap, named;
};

struct alike *alike_new(struct arena *a) {
    struct alike *k = arena_new_of(a, struct alike);
    *k = (struct alike){.arena = a, .used = map_new(a), .bearers = map_new(a), .ways = map_new(a)};
    return k;
}

static void set_named(struct alike *k, struct event_choice *w) {
    k->named += !w->named;
    w->named = true;
}

static void use(struct alike *k, const char *name) {
    if (map_get(k->used, name))
        return;
    map_put(k->used, name, k);
    for (const struct bearer *b = map_get(k->bearers, name); b; b = b->next)
        set_named(k, b->way);
}

void alike_use(struct alike *k, const struct val *v) {
    if (val_cstr(v))
        use(k, val_cstr(v));
    for (size_t i = 0; val_is(v, VAL_LIST) && i < val_len(v); i++)
        alike_use(k, val_at(v, i));
    for (size_t i = 0; val_is(v, VAL_MAP) && i < val_len(v); i++) {
        use(k, v->map.pairs[i].key);
        alike_use(k, v->map.pairs[i].val);
    }
}

void alike_use_text(struct alike *k, const char *text) {
    *arena_push(k->arena, k->texts, k->ntexts, k->cap) = text;
}

size_t alike_named(const struct alike *k) {
    return k->named;
}

static void bear(struct alike *k, struct event_choice *w, const char *name) {
    struct bearer *b = arena_new_of(k->arena, struct bearer);
    *b = (struct bearer){.way = w, .next = map_get(k->bearers, name)};
    map_put(k->bearers, name, b);
    bool is_used = map_get(k->used, name) != NULL;
    for (size_t i = 0; i < k->ntexts; i++)
        is_used |= strstr(k->texts[i], name) != NULL;
    if (is_used)
        set_named(k, w);
}

const struct event_choice *alike_choice(struct alike *k, const struct def *event, const struct val *choice, const struct val *like) {
    struct buf key = BUF_INIT;
    buf_printf(&key, "%s\n", event->name);
    val_show(choice, &key, 0);
    for (size_t i = 1; i < val_len(like); i++)
        buf_printf(&key, "\n%s", val_cstr(val_at(like, i)) ? val_cstr(val_at(like, i)) : "");
    struct event_choice *w = map_get(k->ways, key.data);
    if (!w) {
        w = arena_new_of(k->arena, struct event_choice);
        *w = (struct event_choice){.event = event, .choice = val_copy(k->arena, choice)};
        map_put(k->ways, key.data, w);
        if (val_cstr(choice))
            bear(k, w, val_cstr(choice));
        else
            set_named(k, w); /* a choice without a name must always be tried, because a step may depend on this choice */
        for (size_t i = 1; i < val_len(like); i++)
            if (val_cstr(val_at(like, i)))
                bear(k, w, val_cstr(val_at(like, i)));
    }
    buf_done(&key);
    return w;
}

const bool *alike_stand(struct arena *a, const struct val *likes, size_t n) {
    bool *stand = arena_array(a, bool, n + 1);
    /* kind → the entry in `stand` for the last choice of this kind. The value stand + n means that this kind has only one choice so far */
    struct map *last = map_new(a);
    for (size_t i = 0; i < n; i++) {
        const char *kind = val_cstr(val_at(val_at(likes, i), 0));
        bool *before = kind ? map_get(last, kind) : NULL;
        stand[i] = true;
        if (before && before != stand + n)
            *before = false;
        if (kind)
            map_put(last, kind, before ? &stand[i] : stand + n);
    }
    return stand;
}
