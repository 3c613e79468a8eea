/* figure.h: builds the values for html/figure.html from a drawing. A drawing lists the members and the quorum of a part of the state, in the form that
 * html/README.md describes. Drawings can come from hooks and journals. If a value is missing or has the wrong type, the figure shows the value as not known. */
#ifndef UI_HTML_FIGURE_H
#define UI_HTML_FIGURE_H

#include "base/map.h"
#include "value/val.h"

/* The data that all figures of a page share. */
struct canvas {
    struct arena *arena;
    /* Returns the drawing of a part, or NULL if the part has no drawing. */
    const struct val *(*describe)(void *ud, const char *part, const struct val *value);
    void *ud;
    unsigned used_states; /* the member states that the legend must explain, with one bit for each state */
};

struct figure_spec {
    const char *caption, *remark;
    const struct val *drawing;
    const struct val *earlier;  /* an earlier drawing, for comparing the members; or NULL */
    const struct val *attested; /* a map whose keys are the machines that cannot come back with their old state, or NULL */
    bool is_small;              /* omit addresses, workers and notes */
    bool is_uncertain;          /* the state is predicted, or it can be out of date */
};
struct val *figure_make(struct canvas *c, const struct figure_spec *spec);
/* Returns a figure that only explains why the drawing is missing. */
struct val *figure_missing(struct arena *a, const char *caption, const char *why);
/* Adds the legend for the figures that figure_make has created so far. */
void figure_add_legend(const struct canvas *c, struct val *page);

enum quorum_state { QUORUM_UNKNOWN, QUORUM_HELD, QUORUM_LOST, QUORUM_SPLIT };
enum quorum_state drawing_quorum(const struct val *drawing);
/* Returns a text such as "no quorum (1 of 3 managers)", or NULL if the quorum is not known. */
const char *drawing_summary(struct arena *a, const struct val *drawing);
/* Returns a key for comparing drawings. The key covers the members, their states and the quorums. The key ignores workers. */
const char *drawing_signature(struct arena *a, const struct val *drawing);
/* Returns the members that have a known problem, such as "node2 (no answer) and node3 (locked)", or NULL. */
const char *drawing_problems(struct arena *a, const struct val *drawing);
bool drawing_has_available(const struct val *drawing, const char *name);
/* Returns a drawing that only explains why quorate cannot draw a value. For an unobserved value, the drawing shows the reason in the value instead of `why`. */
const struct val *drawing_missing(struct arena *a, const struct val *value, const char *why);

#endif
