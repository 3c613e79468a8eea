/* addresses.h: finds out whether the `address` of each node leads to this node. It sends nothing to these addresses, because a
 * wrong one can belong to another site. */
#ifndef SESSION_CHECKS_ADDRESSES_H
#define SESSION_CHECKS_ADDRESSES_H

#include "session/session.h"

enum address_verdict {
    ADDRESS_OWN,      /* also for a node without `address` */
    ADDRESS_WRONG,
    ADDRESS_UNPROVEN, /* the node does not show the address, but NAT could lead it there */
    ADDRESS_UNASKED,  /* the node has no shell, and no engine that advertises an address */
    ADDRESS_SILENT,   /* the node's shell has not answered */
};

struct address_check {
    enum address_verdict verdict;
    const char *why;     /* unless ADDRESS_OWN */
    const char *instead; /* an address that the node has, or NULL */
};

/* Returns a result for each node, in the order of the site. Call this after app_engines. */
const struct address_check *addresses_check(struct app *c);

#endif
