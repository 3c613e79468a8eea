/* findings.h: finds the faults and risks of a cluster. The sources are the library's findings, and the capabilities that do not hold. */
#ifndef PLAN_FINDINGS_H
#define PLAN_FINDINGS_H

#include "plan/advise.h"

/* A capability that was checked. */
struct condition {
    const struct def *def;
    const char *layer;        /* the highest part of the state that the capability reads */
    bool holds;
    const char *why;          /* why the capability does not hold or cannot be checked, or NULL */
    bool unchecked;           /* the capability cannot be checked */
    bool unneeded;            /* the cluster does not have the product, so a capability that does not hold is not a fault */
};

struct finding {
    const char *code;         /* the name of the finding or the capability, such as "db.no_quorum" */
    const struct def *def;    /* the finding or the capability */
    const char *layer;
    bool fault;               /* false: a warning */
    bool is_cause;            /* other faults of the layer can be its symptoms */
    bool is_outage;           /* a fault of this layer stops its work. false: the layer has only lost redundancy */
    const struct val *explains; /* a list of the layers whose faults can follow from this one, or NULL */
    const char *place;        /* for the order: `layer`, or the layer that it explains and precedes */
    bool keeps_working;       /* this entry has `is_outage = false` */
    bool is_urgent;           /* `place` has an outage */
    bool is_application;      /* the layer is an entry of `health` */
    bool is_choice, only_before_loss, is_lasting; /* see quorate doc finding */
    const struct map *needs;  /* keys: the layers that `layer` depends on */
    const char *what;
    const struct val *evidence; /* a list of texts, or NULL */
    struct remedy advice;     /* advice for the operator. `text` can be NULL */
    bool has_own_advice;      /* the definition gave `advice`. Otherwise vet_findings can put a note there */
    const char *awaits;       /* the event that can end or change the fault by itself, or NULL */
    int64_t patience_ms;      /* the longest time until this event */
    const struct val *fixes;  /* a list of repairs, the best first; or NULL */
    const struct val *alternatives; /* fixes that only `diagnose` shows, and only for its first finding; or NULL */
    const struct val *repairs; /* a list of the runbooks and inputs that the definition names. It identifies the fault */
    const struct finding *first_try; /* has only `evidence`, `advice.text`, `fixes` and `alternatives`; or NULL */
    /* set by vet_findings (session/advice/vet.h) */
    const struct val *repair; /* the first repair that quorate would accept, or else the last repair; or NULL */
    bool is_accepted;         /* quorate has planned `repair` */
    bool is_first_try;        /* `repair` is from `first_try` */
    bool has_loss;            /* this plan destroys something, or the plan is not known */
    struct remedy refusal;    /* why quorate would refuse `repair`. Otherwise `text` is NULL */
};

struct findings {
    struct condition *conditions; /* sorted by name */
    size_t nconditions;
    struct finding *list;     /* sorted by layer, the outages first. In each layer, faults come before warnings */
    size_t n;
    struct val *unchecked;    /* a list of texts about facts that could not be checked */
    struct val *failed;       /* keys: the findings that could not be evaluated */
};

/* Looks for findings in the parts that spec->state has. all: the result of advise_on for this state. Adds a warning to err for each definition with errors.
 * Without the warning, users could think that the check had passed. memo can be NULL. */
struct findings findings_look(struct arena *a, struct loader *ld, const struct model *state, const struct advice *all,
                              size_t nall, struct memo *memo, struct err *err);
/* Looks only at the parts whose names are the keys of `parts`. values: part → value. */
struct findings findings_in(struct arena *a, struct loader *ld, const struct val *parts, const struct val *values);
/* Returns the first outage of a cluster or a family, or NULL. */
const struct finding *findings_outage(const struct findings *all);
/* Returns the advice of the finding, or else the reason why quorate would refuse its repair. */
struct remedy finding_advice(const struct finding *f);
/* Whether a vetted finding has an accepted repair, or commands in its advice. */
bool finding_has_command(const struct finding *f);
/* Returns an outage in a layer that the layer of `f` depends on, or NULL. */
const struct finding *findings_blocker(const struct findings *all, const struct finding *f);
/* Returns the fault of a layer to repair first, or NULL. Prefers faults for which a runbook applies. If no runbook applies,
 * prefers a cause with its own advice or a command, because the advice for a symptom cannot help. */
const struct finding *findings_first_in(const struct findings *all, const char *layer);
/* Returns the finding to repair first: that of the first layer with a command and without a blocker, or else that of the first
 * faulty layer, with the applications last. If there is no fault, returns the first warning whose runbook applies, or NULL. */
const struct finding *findings_first(const struct findings *all);
/* Whether the advice for `f` must wait for the repair of `first`, which can be NULL. */
bool finding_waits_for(const struct finding *f, const struct finding *first);

#endif
