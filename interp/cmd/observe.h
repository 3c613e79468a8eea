/* observe.h: observes all parts of the state that the available runbooks read. */
#ifndef CMD_OBSERVE_H
#define CMD_OBSERVE_H

#include "cmd/cmd.h"
#include "plan/advise.h"

enum seen_how {
    SEEN_PROBED,
    SEEN_UNOBSERVED, /* the probe failed */
    SEEN_UNASKED,    /* an input of the probe is missing or not valid */
    SEEN_ABSENT,     /* the world file or the site does not have this part */
};
const char *seen_name(enum seen_how how);

struct seen {
    struct part part;      /* the part and its probe */
    enum seen_how how;
    const struct val *val; /* the result of the probe, if SEEN_PROBED */
    const char *why;       /* the reason why the part has no value, or NULL */
};

struct observed {
    struct model *state;  /* the observed state; parts with SEEN_UNOBSERVED or SEEN_UNASKED are marked as unobserved, and absent parts are missing */
    struct seen *parts;   /* sorted by layer */
    struct part *decls;   /* the parts in the form that advise_on needs */
    size_t n;
    const char *skipped;  /* the part that quorate has skipped, with the reason; or NULL */
};

/* Observes each part of the state that a runbook reads, only once. If runbooks use different probes for a part, prefers the probe FAMILY.cluster, such as
 * swarm.cluster. Also runs the library's other FAMILY.cluster probes if they need no inputs. A failed probe is a result, not an error. The caller must free the
 * state. for_plans: also probes the swarm of a site without engines, because plans need this part. */
struct observed observe_all(struct app *c, const struct advisor *ad, bool for_plans);

#endif
