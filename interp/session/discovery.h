/* discovery.h: finds the clusters that a site lacks. A system offers this with three functions, as in stdlib/app/discovery.lua:
 *
 * - discovery_script() returns the script for each machine.
 * - propose_clusters(machines, clusters) gets {node, stdout} for each machine, and {name, members, with} for each cluster of the
 *   system. It returns {clusters, gaps, notes, needs, shared}. A new cluster is {name, member, with}, and has `members` and
 *   `needs` if it spans several engines. A gap is a sentence about data that no cluster can cover. `shared` names the
 *   settings that a new cluster takes from an existing one.
 * - describe_setup(needs, logins, has_engines) is for a new site. logins: node → its ssh command, or "" for this machine. */
#ifndef SESSION_DISCOVERY_H
#define SESSION_DISCOVERY_H

#include "session/session.h"

struct discovery_place {
    const char *node;
    const char *shell;  /* its name in c->task_world.shells */
    const char *become; /* or NULL */
    /* For an engine outside of a site: its socket, and the host name that the shell must have. Otherwise NULL. A socket can be
     * forwarded from another machine */
    const char *socket, *host;
};

/* Returns the name of the first system with these functions. The shipped library has one. */
const char *discovery_system(struct app *c);
/* Returns the result of propose_clusters, with `unread`: node → why the script has failed there. Returns NULL after an error. */
const struct val *discovery_run(struct app *c, const struct discovery_place *places, size_t n);
/* Like discovery_run, as root on these nodes of the site. */
const struct val *discovery_run_in_site(struct app *c, const struct val *nodes);
/* Returns the result of describe_setup, or NULL after an error. */
const struct val *discovery_describe_setup(struct app *c, const struct val *needs, const struct val *logins, bool has_engines);
/* Calls any function of the library without a state. Returns NULL after an error. */
const struct val *discovery_call(struct app *c, const char *name, const struct val *const *args, size_t n);

#endif
