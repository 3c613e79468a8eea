/* machine_facts.h: reads through a shell what the API of an engine does not report. */
#ifndef CMD_NEW_MACHINE_FACTS_H
#define CMD_NEW_MACHINE_FACTS_H

#include "session/session.h"

/* engine: a name in c->engines. info: its answer to GET /info. */

/* A locked engine reports neither its node ID nor the managers. Returns `info` with both from the engine's files. Returns `info`
 * unchanged if the engine is not locked, or if quorate cannot read the files. */
const struct val *machine_complete_info(struct app *c, const char *engine, const struct val *info);
/* Returns the address from which the machine would send packets to `address`. The result is `address` itself if the machine has
 * it, or can have it through NAT. NULL: not known. */
const char *machine_present_address(struct app *c, const char *engine, const struct val *info, const char *address);

#endif
