/* findings_screen.h: prints the faults and risks of a cluster, with the next command at the end. */
#ifndef UI_FINDINGS_SCREEN_H
#define UI_FINDINGS_SCREEN_H

#include "plan/findings.h"
#include "ui/plan/screen.h"

/* One line about a layer. */
struct layer_line {
    const char *title;
    struct picture_line picture; /* no text: quorate could not probe the layer */
    const char *why;     /* why quorate could not probe the layer */
    bool healthy; /* the capability LAYER.healthy holds, and no finding of the layer contradicts it */
};

struct findings_words {
    const char *site;
    const char *at;      /* the time of the observation, as 2026-03-01T12:00:00Z; or NULL */
    bool probed;         /* quorate has tried to probe at least one part */
    const struct layer_line *layers; /* the layers of this site, the lowest first */
    size_t nlayers;
    const struct finding *first;     /* see findings_first */
    struct library *lib;
    const char *repair;  /* the command `quorate repair`, if the screen offers it; or NULL */
    const char *command; /* the command that plans the repair of `first`, or NULL */
    struct {
        const char *text, *command; /* a run that has not finished, and the command that continues it. NULL: there is none */
        const char *ignore;         /* if quorate holds back its advice: the command that prints the advice. Otherwise NULL */
    } run;
    const struct val *other_runs; /* unfinished runs that do not hold back advice, as {text → command}; or NULL */
    bool is_repair;  /* the end of `quorate repair` follows */
    bool is_verbose; /* leave out nothing */
    bool in_doubt; /* the exit status is not 0. If quorate found no fault, it could not check a layer or a capability */
};

/* With a fault, each screen fits into 24 rows, together with the question that follows it. */
void findings_screen(const struct findings *f, const struct findings_words *w, struct style s, struct buf *out);
/* Prints the first fault with its evidence, and one line for each other fault. Prints no advice. */
void findings_brief(const struct findings *all, const struct findings_words *w, struct style s, struct buf *out);
/* Prints one next step after the label, and two alternatives. offers: a list of {advice, command}. Returns how many it omits. */
size_t findings_offers(struct buf *out, struct style s, const char *label, const struct val *offers, bool is_verbose);
/* Prints a text after a label, in the columns of these screens. */
void findings_entry(struct buf *out, struct style s, enum look look, const char *label, const char *text, bool is_command);

#endif
