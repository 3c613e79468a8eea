/* secret.h: the outputs of steps with `secret`. quorate hides them, and a resumed run gets them again when a step needs them. */
#ifndef RUN_SECRET_SECRET_H
#define RUN_SECRET_SECRET_H

#include "run/engine_internal.h"

/* ---- hide.c ---- */

/* Marks the outputs of an attempt or a try as secrets, and removes them from its message. Does nothing for other steps. */
void secret_hide_result(struct live *l, struct pending_event *h);
/* Masks the outputs of a successful attempt in all later texts. An output that cannot be masked becomes unobserved. */
void secret_mask_result(struct live *l, struct pending_event *h);
/* Masks a value in all later texts. Returns the value as a secret output. */
const struct val *secret_mask_value(struct exec *x, struct arena *a, const struct val *v);

/* ---- needs.c ---- */

/* A secret output that an expression reads, and that this process does not know. */
struct need {
    struct item *source;     /* the step with `secret`. NULL: nothing is needed */
    const char *const *path; /* the names after `outputs`, such as value, auth, token */
    size_t npath;
};

/* What a resumed run knows about the outputs of a step with `secret` that has run in an earlier process. */
struct lost_outputs {
    struct val *typed;   /* the paths in `value` that the operator has given, as lists of names. NULL: `value` is not partial */
    bool was_repeated;   /* quorate has tried to repeat the step */
    bool is_answer_used; /* quorate has used the step's --answer */
    const char *refusal; /* why the operator gave no value, or NULL */
};

/* Call this after unmask_begin. Finds the steps whose secret outputs are lost. */
void secrets_find_lost(struct exec *x);
/* Returns NULL if the item has not lost its outputs. */
struct lost_outputs *secret_lost(const struct exec *x, const struct item *it);
/* Call this when the item has all its outputs again. */
void secret_found(struct exec *x, const struct item *it);
/* Whether quorate gets the outputs by repeating the step, and does not ask. */
bool secret_is_repeated(struct exec *x, struct item *source);
/* Return the first output that the item needs to continue, or the step to open. These functions also compute those recorded
 * values again that came from secret outputs which are known now. */
struct need secret_need_of_item(struct exec *x, struct item *it);
struct need secret_need_of_fan(struct exec *x, const struct fan *f);

/* ---- restore.c ---- */

/* Returns true if the item must not continue now, because it needs a lost output. quorate then gets the output and calls `next`,
 * or ends the item. */
bool secrets_hold_back(struct live *l, live_fn *next);
bool secrets_hold_back_fan(struct exec *x, struct fan *f);
/* Continues the steps that were held back, if they need not wait any more. Returns true if there was one. */
bool secrets_advance(struct exec *x);

#endif
