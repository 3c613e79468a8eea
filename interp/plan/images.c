#include "plan/plan.h"

#include <stdlib.h>
#include <string.h>

static const char *without(const char *text, const char *prefix) {
    const size_t n = strlen(prefix);
    return strncmp(text, prefix, n) ? text : text + n;
}

/* Returns the full name of an image. All spellings of an image have the same full name. lib.full_name in stdlib/docker/lib.lua lists the rules, which come from
 * https://github.com/distribution/reference/blob/main/normalize.go. */
static const char *full_name(struct arena *a, const char *image) {
    const char *name = without(image, "docker.io/");
    name = name == image ? without(image, "index.docker.io/") : name;
    if (!strchr(without(name, "library/"), '/'))
        name = without(name, "library/");
    const char *digest = strchr(name, '@'), *path = arena_strndup(a, name, strcspn(name, "@")), *last = strrchr(path, '/');
    const char *tag = strchr(last ? last : path, ':');
    return arena_printf(a, "%.*s%s", (int)(tag ? tag - path : (long)strlen(path)), path, digest ? digest : tag ? tag : ":latest");
}

/* Whether the map has an image with this full name. A world file can spell the name of an image in any valid form. */
static bool has_image(struct arena *a, const struct val *images, const char *full) {
    bool found = val_get_bool(images, full, false);
    for (size_t i = 0; !found && i < val_len(images); i++) {
        const char *name = images->map.pairs[i].key;
        found = !strcmp(full_name(a, name), full) && val_get_bool(images, name, false);
    }
    return found;
}

static enum image_there look(struct arena *a, const struct val *docker, const char *node, const char *image) {
    const struct val *n = val_is(docker, VAL_MAP) ? val_get(val_get(docker, "nodes"), node) : NULL;
    const struct val *images = val_get(n, "images");
    if (!val_get_bool(n, "answers", false) || !images || val_unobserved_why(images) || val_unknown_provider(images))
        return IMAGE_UNTOLD;
    if (has_image(a, images, image))
        return IMAGE_THERE;
    /* an image that was loaded from a file can lack its digest (https://github.com/moby/moby/issues/22011) */
    return strchr(image, '@') ? IMAGE_UNTOLD
                              : IMAGE_MISSING;
}

struct found {
    struct arena *arena;
    struct plan *plan;
    const struct val *docker; /* state.docker, or NULL */
    size_t cap;
};

/* Whether a line before `by` loads the image. The image counts as loaded if an earlier action changes state.docker, and the node has the image in the
 * predicted final state. */
static bool loaded(struct arena *a, const struct plan *p, const struct plan_line *by, const char *node, const char *image) {
    if (look(a, val_get(p->after, "docker"), node, image) != IMAGE_THERE)
        return false;
    for (const struct plan_line *l = p->lines; l < by; l++)
        if (l->step->kind == STEP_ACTION && l->will == WILL_RUN && def_changes(l->step->def, "docker"))
            return true;
    return false;
}

/* Whether the image is on the node when line l begins. */
static enum image_there there_for(const struct found *f, const char *node, const char *image, const struct plan_line *l) {
    const char *full = full_name(f->arena, image);
    const enum image_there there = look(f->arena, f->docker, node, full);
    return there == IMAGE_MISSING && loaded(f->arena, f->plan, l, node, full) ? IMAGE_LOADED : there;
}

static void add(struct found *f, const char *node, const char *image, const struct plan_line *l) {
    struct plan *p = f->plan;
    const bool needed = plan_is_needed(p, l);
    for (size_t i = 0; i < p->nimages; i++) {
        struct plan_image *im = &p->images[i];
        if (strcmp(im->node, node) != 0 || strcmp(im->image, image) != 0)
            continue;
        if ((im->maybe && l->will == WILL_RUN) || (needed && !im->needed)) { /* prefers a line that certainly runs, and whose failure ends the run */
            im->path = l->path;
            im->there = there_for(f, node, image, l);
        }
        im->maybe &= l->will != WILL_RUN;
        im->needed |= needed;
        return;
    }
    *arena_push(f->arena, p->images, p->nimages, f->cap) =
        (struct plan_image){.node = node, .image = image, .path = l->path, .maybe = l->will != WILL_RUN, .needed = needed, .there = there_for(f, node, image, l)};
}

static void of_line(struct found *f, const struct model *state, const struct plan_line *l) {
    const struct def *d = l->step->def;
    if (!d || !d->fn[FN_IMAGES] || (l->will != WILL_RUN && l->will != WILL_MAYBE && l->will != WILL_ELSE))
        return;
    struct call_signal sig = {0};
    const struct val *all = NULL, *args[] = {l->with ? l->with : val_map_new(f->arena)};
    if (model_call(state, d, FN_IMAGES, args, 1, f->arena, &all, NULL, &sig, err_new(f->arena)) != CALL_OK || !val_is(all, VAL_MAP))
        return;
    for (size_t i = 0; i < val_len(all); i++) {
        const struct val_pair *p = &all->map.pairs[i];
        if (val_cstr(p->val))
            add(f, p->key, val_cstr(p->val), l);
        for (size_t k = 0; val_is(p->val, VAL_LIST) && k < val_len(p->val); k++)
            if (val_cstr(val_at(p->val, k)))
                add(f, p->key, val_cstr(val_at(p->val, k)), l);
    }
}

static int by_node(const void *a, const void *b) {
    const struct plan_image *x = a, *y = b;
    const int c = strcmp(x->node, y->node);
    return c ? c : strcmp(x->image, y->image);
}

void plan_images(struct arena *a, const struct model *state, struct plan *p) {
    struct found f = {.arena = a, .plan = p};
    if (!model_get(state, "docker", a, &f.docker, err_new(a)))
        f.docker = NULL;
    for (size_t i = 0; i < p->nlines; i++)
        of_line(&f, state, &p->lines[i]);
    if (p->nimages)
        qsort(p->images, p->nimages, sizeof *p->images, by_node);
}

const char *plan_image_missing(struct arena *a, const struct plan *p) {
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < p->nimages; i++) {
        const struct plan_image *im = &p->images[i];
        if (im->there != IMAGE_MISSING || !im->needed)
            continue;
        buf_printf(&b, "%s%s does not have the image %s, which the step '%s' needs", b.len ? ". " : "", im->node, im->image, im->path);
    }
    const char *why = b.len ? arena_printf(a, "%s. quorate does not pull images during a recovery. On a machine that has the image, run "
                                              "'docker save IMAGE > image.tar'. Then run 'docker load < image.tar' on the node, or add an "
                                              "earlier step that uses docker.load", b.data) : NULL;
    buf_done(&b);
    return why;
}
