/* document.h: all steps of a runbook as the lines of a plan, without inputs and without a cluster. Each expression stays a text
 * (PIECE_SOURCE), and no step is left out. A used runbook has one line, and needs its own document. */
#ifndef PLAN_WORDING_DOCUMENT_H
#define PLAN_WORDING_DOCUMENT_H

#include "plan/wording/wording.h"

struct document_lines {
    struct plan_line *lines;
    size_t n, cap;
};

enum undo_kind {
    UNDO_STEP,    /* the step's own undo steps */
    UNDO_RUNBOOK, /* the rollback of the step's runbook. It has no lines */
    UNDO_LOOP,    /* the following entries with more `loops` apply to each item. It has no lines */
    UNDO_SETUP,   /* a rollback enters a group like a run */
    UNDO_ALWAYS,
};

struct document_undo {
    enum undo_kind kind;
    const char *path;
    const struct step *step;
    unsigned loops; /* the number of UNDO_LOOP around the entry */
    struct document_lines steps;
};

struct document {
    const struct runbook *rb;
    struct document_lines steps;
    struct document_undo *undos; /* in the order of a rollback */
    size_t nundos, cap;
};

const struct document *document_make(struct arena *a, const struct loader *ld, const struct runbook *rb);
struct document_lines document_reading(struct arena *a, const struct loader *ld, const struct part *part);
/* For a template outside the steps. */
struct phrase document_phrase(struct arena *a, const struct loader *ld, const struct tmpl *t);
/* Calls fn for the expressions of the step's own keys, apart from `effect`. */
void step_each_expr(const struct step *st, void (*fn)(void *ud, const struct expr *e), void *ud);

#endif
