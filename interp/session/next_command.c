#include "session/picture.h"

#include "plan/attest.h"

const char *next_command(struct app *c, const struct plan *p, const char *word) {
    if (p->refused)
        return typed_as(c, "diagnose", NULL, NULL);
    if (plan_refusal(c->arena, p))
        return arena_printf(c->arena, "%s -v", typed_as(c, "plan", word, NULL));
    const char *command = c->world ? "rehearse" : "run", *attest = attest_names(c->arena, c->site, plan_attests_all(c->arena, p));
    const char *yes = c->world ? " --yes" : ""; /* a rehearsal changes nothing, so --yes is safe. With --yes, the rehearsal needs no terminal */
    if (!c->opt.out && !c->saved)
        return arena_printf(c->arena, "%s%s", typed_as(c, command, word, attest), yes);
    /* a saved plan stores most options, so the command does not repeat them */
    const char *world = c->world ? arena_printf(c->arena, " --world %s", arena_shell_word(c->arena, c->opt.world)) : "";
    return arena_printf(c->arena, "quorate %s %s%s%s%s%s", command, arena_shell_word(c->arena, c->opt.out ? c->opt.out : word), world, *attest ? " --attest " : "",
                        *attest ? arena_shell_word(c->arena, attest) : "", yes);
}
