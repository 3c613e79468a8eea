/* wording_priv.h: the state while the texts of a line are written. Only the files of this folder use this header. */
#ifndef PLAN_WORDING_WORDING_PRIV_H
#define PLAN_WORDING_WORDING_PRIV_H

#include "plan/wording/wording.h"

enum { ncontext = 4 }; /* on, become, cwd and env */

struct writer {
    struct arena *arena;
    struct sandbox *sandbox;
    const struct loader *ld;
    const struct step *step; /* whose templates are written, or NULL */
    struct scope scope;
    bool is_document;   /* each expression stays a text. `scope` is empty, and is_unexpected is set */
    unsigned loops;     /* with is_document: the number of loops that give the expressions their `item` */
    bool is_inside;     /* the line is for wording.inside */
    bool is_unexpected; /* the step runs only if the prediction is wrong, so the predicted state and results do not apply */
    bool has_state;     /* with is_unexpected: the state in the scope is the state before the failed step */
    const struct val *spare_inputs;  /* see struct plan_line */
    const struct val *unsettled;     /* like plan_line.unsettled, with the variables of steps that have not begun */
    struct phrase context[ncontext]; /* with is_unexpected: the context_keys of the groups around the step */
};

/* wording.c */
const struct val *writer_evaluate(const struct writer *w, const struct tmpl *t);
struct phrase writer_split_text(const struct writer *w, const struct tmpl *t);
void writer_add_vars(struct writer *w, const struct tmpl *vars);
void writer_add_context(struct writer *w, const struct step *st, bool is_in_scope);
struct wording *writer_make_line(struct writer *w, const struct plan_line *l, bool is_item);

/* inside.c. Both add lines to top->inside, whose capacity is *cap. */
void writer_add_inside(struct writer w, struct wording *top, size_t *cap, struct plan_line owner);
void writer_add_runbook(struct writer w, struct wording *top, size_t *cap, struct plan_line owner);

/* notes.c */
void writer_add_notes(const struct writer *w, struct wording *out, const struct tmpl *list);

/* document.c */
struct phrase writer_split_source(const struct writer *w, const struct tmpl *t);

/* phrase.c */
bool expr_is_reference(const struct expr *e);
void piece_name_output(struct arena *a, const struct step *st, const struct expr *e, struct piece *piece);

#endif
