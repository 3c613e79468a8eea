/* attest.h: describes the machines that need an attestation by the operator. With an attestation, the operator confirms that a machine cannot come back with
 * its old state, or that it is off and gets no clients until it has rejoined, or that nothing needs the old data on the
 * machine's disk. */
#ifndef PLAN_ATTEST_H
#define PLAN_ATTEST_H

#include "lua/library/library.h"
#include "runbook/runbook.h"
#include "runbook/site/site.h"
#include "value/val.h"

extern const char attest_untried_mark[];

struct member_names {
    const char *id;
    const char *label;          /* the name in plans and attestations: that in the site, the host name, `alias` or the ID */
    const char *host, *address; /* or NULL. The address can have a port */
    const char *alias;          /* or NULL. The address of a machine outside the site, if no other machine has it */
};
/* Calls fn for each member that a part of the state lists. family can be NULL. */
void attest_each_member(const struct def *family, const struct val *part, void (*fn)(void *ud, const struct member_names *m),
                        void *ud);

/* Whether the site has no URL for the engine of this machine, and no probe has tried to reach it in another way. In that case,
 * the operator must add attest_untried_mark to its name, or name it twice. Returns false for the nodes of a world file, and if s
 * is NULL. */
bool attest_untried(const struct site *s, const char *member);
/* Returns a text for the operator: "quorate never tried to reach node3: site.yaml does not name the engine of this machine". members: one name,
 * or several names separated by commas. */
const char *attest_untried_text(struct arena *a, const struct site *s, const char *members);
/* Returns what the operator can do so that quorate tries to reach a machine: "add the engine to the site file". */
const char *attest_untried_remedy(const struct site *s);
/* Whether all systems of the runbook are a primary with replicas. Their members can return with their old data, and rejoin. */
bool attest_allows_return(const struct runbook *rb);
/* Whether this holds for all systems of the site that can have one of the machines in {member: why}. */
bool attest_site_allows_return(const struct site *s, const struct val *members);
/* Returns what the operator confirms, such as "db1 is off, and you will keep clients from it until it has rejoined". names: one
 * name, or several with commas or "and". */
const char *attest_promise(struct arena *a, const char *names, bool allows_return);
/* Returns "MEMBER (ADDRESS): WHY. quorate tried URL: REASON". why: the reason in the action's `attests`, as a text or as
 * {why, address, has_error}. Omits the address if it is unknown, or equals the member's name or `address`. Omits the second
 * sentence if no URL has failed, or with `has_error`. */
const char *attest_text(struct arena *a, const struct site *s, const char *member, const struct val *why);
/* Returns {member: why} with each reason as a text. */
const struct val *attest_reasons(struct arena *a, const struct val *members);
/* Replaces each `why` in {member: why} by the result of attest_text. */
const struct val *attest_texts(struct arena *a, const struct site *s, const struct val *members);
/* Returns the facts about these members in machine-readable form: a list of {member, why, address, engines, tried, untried}. */
const struct val *attest_val(struct arena *a, const struct site *s, const struct val *members);
/* Returns the value for --attest that attests all members of {member: why}: "node2,node3:untried". */
const char *attest_names(struct arena *a, const struct site *s, const struct val *members);

/* Returns a word of --attest without attest_untried_mark. */
const char *attest_unmarked(struct arena *a, const char *word);

/* Returns the fix with the machines of its `attest` in the form of attest_names. The advice names the untried ones. */
const struct val *attest_spell_fix(struct arena *a, const struct site *s, const struct val *fix);

/* Whether an action with these inputs runs on the member itself. The attestation is then about old data on the disk of the member. */
bool attest_is_used(const struct val *with, const char *member);
/* Whether two names or addresses are the same. The comparison ignores differences in case and in the notation of an IPv6 address. */
bool attest_same_name(const char *x, const char *y);

#endif
