#include "session/picture.h"

#include "plan/attest.h"
#include "plan/discard.h"
#include "runbook/reading.h"
#include "session/prepare/prepare.h"
#include "value/suggest.h"

const char *next_command(struct app *c, const struct plan *p, const char *word) {
    /* diagnose does not show the readings of a runbook */
    if ((p->refused && !runbook_has_readings(p->rb, false)) || explored_objection(p->explored))
        return typed_as(c, "diagnose", NULL, NULL);
    if (plan_refusal(c->arena, p))
        return arena_printf(c->arena, "%s -v", typed_as(c, "plan", word, NULL));
    const char *command = c->world ? "rehearse" : "run", *attest = attest_names(c->arena, c->site, plan_attests_all(c->arena, p));
    const char *yes = c->world ? " --yes" : ""; /* a rehearsal changes nothing, so --yes is safe. With --yes, the rehearsal needs no terminal */
    if (val_len(p->discards)) { /* quorate saves no plan that lacks a discard */
        const char *names = arena_shell_word(c->arena, discards_word(c->arena, p->discards));
        return arena_printf(c->arena, "%s --discard %s%s", typed_as(c, command, word, attest), names, yes);
    }
    if (!c->opt.out && !c->saved)
        return arena_printf(c->arena, "%s%s", typed_as(c, command, word, attest), yes);
    /* a saved plan stores its inputs and limits, so the command does not repeat them */
    const char *attests = *attest ? arena_printf(c->arena, " --attest %s", arena_shell_word(c->arena, attest)) : "";
    return arena_printf(c->arena, "%s%s%s", suggest(c->arena, command, c->opt.out ? c->opt.out : word, NULL), attests, yes);
}
