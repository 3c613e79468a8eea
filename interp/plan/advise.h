/* advise.h: finds the runbooks that apply in a state of the cluster.
 *
 * A runbook applies if its `requires` and all its preconditions hold. These checks use the inputs from the site and the default values. A runbook that is not a
 * repair gets ADVICE_ANYTIME instead of ADVICE_APPLIES.
 *
 * Each part of the state is a layer. The name of a runbook begins with its layer: db/failover belongs to the layer db. If the runbook does not
 * read that part of the state, the runbook belongs to the highest layer that it reads. quorate suggests repairs in the order of the layers, from the lowest to
 * the highest (layer_cmp). */
#ifndef PLAN_ADVISE_H
#define PLAN_ADVISE_H

#include "lua/library/family.h"
#include "plan/fixes.h"

enum advice_kind {
    ADVICE_APPLIES,
    ADVICE_NOT,     /* a capability in `requires` or a precondition does not hold. `message` comes from the first check that does not hold */
    ADVICE_UNTOLD,  /* quorate cannot decide whether the runbook applies. `message` names the missing fact or the error */
    ADVICE_ANYTIME, /* the runbook can run, but is not a repair: it is `routine`, or has neither `requires` nor preconditions */
    ADVICE_BROKEN,  /* the runbook cannot be loaded. `message` is its first error, with the position */
};
const char *advice_kind_name(enum advice_kind k);

struct advice {
    const char *name, *title; /* title can be NULL */
    const char *layer;        /* such as "db". NULL: the runbook reads no state, or has errors */
    enum advice_kind kind;
    const char *message;      /* NULL for ADVICE_APPLIES and ADVICE_ANYTIME */
    const struct val *fixes;  /* ADVICE_NOT: the fixes of the check, or NULL */
    const struct runbook *rb; /* NULL for ADVICE_BROKEN */
};
/* Returns the fix that names the runbook and its cluster. */
const struct val *advice_fix(struct arena *a, const struct advice *advice);

struct advisor;

/* Loads all runbooks that the loader can find. For runbooks with errors, advise_on returns ADVICE_BROKEN. The result is in the loader's arena. */
struct advisor *advise_load(struct loader *ld);
struct advise_scope {
    bool has_only_systems;      /* leave out the shipped runbooks that belong to no system */
    const struct map *clusters; /* keys: the only clusters to observe and to advise on. NULL: all */
};
struct advisor *advise_load_within(struct loader *ld, struct advise_scope scope);
bool advisor_covers(const struct advisor *ad, const char *cluster);
/* Loads only the sections that decide whether a runbook applies (runbook_load_head). This function is faster than advise_load, but only advise_names can use
 * the result. */
struct advisor *advise_load_heads(struct loader *ld);

struct advise_spec {
    const struct model *state;    /* read-only. A runbook gets ADVICE_UNTOLD if `state` lacks a part that the runbook reads */
    const struct val *site, *run; /* the values of `site` and `run` in expressions */
    /* parts: the parts of `state`, each with the probe that observed the part. A runbook gets ADVICE_UNTOLD if it needs a different probe for one of these
     * parts. NULL: probes are not compared. */
    const struct part *parts;
    size_t nparts;
    struct memo *memo; /* or NULL */
};

/* Returns one advice for each runbook and each cluster that it fits, sorted by layer, then by name. Only the list and its
 * messages stay in the arena, so many calls need little memory. */
struct advice *advise_on(struct arena *a, const struct advisor *ad, const struct advise_spec *spec, size_t *ret_n);
/* *ret: the names of the runbooks that apply, sorted by layer, then by name. Returns the number of names. */
size_t advise_names(struct arena *a, struct advisor *ad, const struct advise_spec *spec, const char *const **ret);

/* *ret: the runbooks without errors. Returns the number of these runbooks. */
size_t advise_runbooks(const struct advisor *ad, const struct runbook *const **ret);

#endif
