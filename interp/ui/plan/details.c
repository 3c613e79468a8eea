#include "ui/plan/details.h"

enum { known_width = 11 };

static enum look known_look(enum known k) {
    static const enum look looks[] = {LOOK_GOOD, LOOK_GOOD, LOOK_PLAIN, LOOK_WARN, LOOK_WARN};
    return looks[k];
}

static void heading(struct buf *out, struct style s, const char *text) {
    buf_addc(out, '\n');
    style_add(out, s, LOOK_BOLD, text, 0);
    buf_addc(out, '\n');
}

static void value(struct buf *out, struct style s, const struct val *v, size_t max) {
    struct buf b = BUF_INIT;
    const char *provider = val_unknown_provider(v);
    if (provider)
        buf_printf(&b, "(not known yet: %s)", provider);
    else
        val_show(v, &b, max);
    style_add(out, s, LOOK_PLAIN, b.data, 0);
    buf_done(&b);
}

static void print_inputs(const struct plan *p, struct style s, struct buf *out) {
    if (!val_len(p->inputs))
        return;
    heading(out, s, "Inputs");
    for (size_t i = 0; i < p->inputs->map.n; i++) {
        const struct val_pair *in = &p->inputs->map.pairs[i];
        buf_adds(out, "  ");
        style_add(out, s, LOOK_PLAIN, in->key, 18);
        buf_addc(out, ' ');
        if (val_is_null(in->val))
            style_add(out, s, LOOK_DIM, "(none)", 0);
        else
            value(out, s, in->val, 100);
        style_add(out, s, LOOK_DIM, "", 1);
        buf_adds(out, " (");
        style_add(out, s, LOOK_DIM, bind_origin(p->bind, in->key), 0);
        buf_adds(out, bind_from_state(p->bind, in->key) ? ", from the state)\n" : ")\n");
    }
}

static void print_checks(const struct plan_check *checks, size_t n, const char *title, struct style s, struct buf *out) {
    if (!n)
        return;
    heading(out, s, title);
    for (size_t i = 0; i < n; i++) {
        buf_adds(out, "  ");
        style_add(out, s, known_look(checks[i].known), known_name(checks[i].known), known_width);
        const bool open = checks[i].untold != NULL;
        const enum look look = checks[i].held ? LOOK_GOOD : open ? LOOK_WARN : LOOK_BAD;
        style_add(out, s, look, checks[i].held ? "holds" : open ? "open" : "FAILS", 7);
        style_add(out, s, LOOK_PLAIN, checks[i].text, 0);
        if (!checks[i].held) {
            buf_adds(out, "\n                      ");
            style_add(out, s, look, checks[i].message, 0);
        }
        buf_addc(out, '\n');
    }
}

static void print_images(const struct plan *p, struct style s, struct buf *out) {
    static const struct {
        const char *word;
        enum look look;
        const char *advice;
    } words[] = {[IMAGE_THERE] = {"there", LOOK_DIM, NULL},
                 [IMAGE_MISSING] = {"MISSING", LOOK_BAD, "quorate does not pull images, so load this image first (docker load, or the action docker.load)"},
                 [IMAGE_LOADED] = {"loaded", LOOK_DIM, "an earlier step of the plan loads the image"},
                 [IMAGE_UNTOLD] = {"unknown", LOOK_WARN, "quorate does not know whether the engine has the image"}};
    if (!p->nimages)
        return;
    heading(out, s, "Images");
    for (size_t i = 0; i < p->nimages; i++) {
        const struct plan_image *im = &p->images[i];
        buf_adds(out, "  ");
        style_add(out, s, words[im->there].look, words[im->there].word, 10);
        style_add(out, s, LOOK_BOLD, im->node, 12);
        buf_addc(out, ' ');
        style_add(out, s, LOOK_PLAIN, im->image, 0);
        buf_adds(out, "  (");
        style_add(out, s, LOOK_DIM, im->path, 0);
        buf_adds(out, ")");
        if (words[im->there].advice)
            buf_printf(out, ": %s", words[im->there].advice);
        buf_addc(out, '\n');
    }
}

void plan_details_before(const struct plan *p, struct style s, struct buf *out) {
    heading(out, s, "Runbook");
    buf_adds(out, "  ");
    style_add(out, s, LOOK_PLAIN, p->rb->name, 0);
    buf_printf(out, "%s%s\n", p->rb->version ? " " : "", p->rb->version ? p->rb->version : "");
    print_inputs(p, s, out);
    print_checks(p->pre, p->npre, "Preconditions", s, out);
}

void plan_details_after(const struct plan *p, struct style s, struct buf *out) {
    print_images(p, s, out);
    print_checks(p->post, p->npost, "Afterwards", s, out);
    if (p->explored)
        plan_explored_print(p, s, out);
}
