/* html_figure.h: makes the values for html/figure.html from a drawing. A drawing lists the members and the quorum of a part of the state, in the form that
 * html/README.md describes. Drawings can come from hooks and journals, so a value that is missing or has the wrong type is shown as not known. */
#ifndef UI_HTML_FIGURE_H
#define UI_HTML_FIGURE_H

#include "base/map.h"
#include "value/val.h"

/* The data that all figures of a page share. */
struct canvas {
    struct arena *arena;
    /* Returns the drawing of a part, or NULL if the part has none. */
    const struct val *(*describe)(void *ud, const char *part, const struct val *value);
    void *ud;
    unsigned used_states; /* one bit for each state of a member that the legend must explain */
};

struct figure_spec {
    const char *caption, *remark;
    const struct val *drawing;
    const struct val *earlier;  /* an earlier drawing, for comparing the members; or NULL */
    const struct val *attested; /* a map whose keys are the machines that cannot come back with their old state, or NULL */
    bool is_small;              /* leave out addresses, workers and notes */
    bool is_uncertain;          /* the state is predicted, or it can be out of date */
};
struct val *figure_make(struct canvas *c, const struct figure_spec *spec);
/* Returns a figure that only says why there is no drawing. */
struct val *figure_missing(struct arena *a, const char *caption, const char *why);
/* Adds the legend for the figures that were made so far. */
void figure_add_legend(const struct canvas *c, struct val *page);

enum quorum_state { QUORUM_UNKNOWN, QUORUM_HELD, QUORUM_LOST, QUORUM_SPLIT };
enum quorum_state drawing_quorum(const struct val *drawing);
/* Returns a text such as "no quorum (1 of 3 managers)", or NULL if the quorum is not known. */
const char *drawing_summary(struct arena *a, const struct val *drawing);
/* Returns a key for comparing drawings. The key covers the members, their states and the quorums. Workers do not count. */
const char *drawing_signature(struct arena *a, const struct val *drawing);
/* Returns the members that have a known problem, such as "node2 (no answer) and node3 (locked)", or NULL. */
const char *drawing_problems(struct arena *a, const struct val *drawing);
bool drawing_has_available(const struct val *drawing, const char *name);
/* Returns a drawing that only says why a value cannot be drawn. The reason of an unobserved value has priority over `why`. */
const struct val *drawing_missing(struct arena *a, const struct val *value, const char *why);

#endif
