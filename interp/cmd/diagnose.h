/* diagnose.h: the diagnosis of a site, for `diagnose`, `repair` and drills. */
#ifndef CMD_DIAGNOSE_H
#define CMD_DIAGNOSE_H

#include "cmd/cmd.h"
#include "session/advice/unfinished.h"
#include "session/advice/vet.h"
#include "session/picture.h"
#include "session/prepare/observe.h"

struct diagnosis {
    /* set by the caller. Each can be NULL */
    const struct val *inputs;    /* see struct vet_spec */
    const struct val *attested;  /* likewise */
    const struct val *discarded; /* likewise */
    const char *cluster;         /* ignore other layers, except for the outages of those that this cluster needs */
    const char *focus;           /* observe only this cluster, `repaired`, and the clusters that they need */
    const char *repaired;        /* with `focus`: the layer of the last round. A decision ends when a look sees its rejoin */
    const struct val *assumed;   /* a list of layers whose faults count as repaired */
    /* a list of {layer, repairs, fix, advice}: the fault with these `repairs` gets these fixes instead. `advice` is a text */
    const struct val *setbacks;
    const struct map *spent;     /* only in a repair, see approvals_choose */
    const struct val *runs;      /* those of this repair, see vet_first_tries */
    bool predicts;               /* see struct vet_spec */
    bool needs_only_first;       /* see vet_first_finding */
    struct memo *memo;

    const struct advisor *advisor;
    struct vetter *vetter;
    struct observed seen;
    struct findings found;
    struct advice *advice;
    const char **commands;       /* for each advice: the command of a runbook that applies, or NULL */
    size_t nadvice;
    const struct val *wrong;     /* the codes of faults, the names of false or unknown capabilities, and state.PART for each
                                    part that could not be probed. The entry "state" means that quorate has probed nothing */
    bool anything;               /* quorate has tried to probe at least one part */
    const struct finding *first; /* see findings_first */
    struct unfinished run;       /* while run.is_midway is set, quorate gives no advice */
    bool has_outage;             /* a cluster or a family has an outage */
};

/* Observes the site, and calls diagnosis_judge. Returns false after an error. Otherwise call diagnosis_free. */
bool diagnosis_make(struct app *c, struct diagnosis *d);
/* Finds the faults in d->seen.state, and their repairs. */
void diagnosis_judge(struct app *c, struct diagnosis *d, bool may_probe);
/* Returns part → value. */
const struct val *diagnosis_values(struct arena *a, const struct diagnosis *d);
/* Adds the unfinished run, and the notes about facts that quorate has not checked. */
void diagnosis_complete(struct app *c, struct diagnosis *d);
void diagnosis_free(struct diagnosis *d);
/* Whether quorate has observed this part, and the site has its product. */
bool diagnosis_has_part(const struct diagnosis *d, const struct seen *s);

/* For a real site without faults and without `health`: says what quorate has examined, and what not. Otherwise NULL. */
const char *diagnosis_untested(struct app *c, const struct diagnosis *d);

struct picture_line diagnosis_picture(struct app *c, const struct model *state, const struct seen *s);
/* Returns the command that repairs a finding. Returns NULL if quorate would refuse the command, if a run is unfinished, or if
 * another layer must be repaired first. */
const char *diagnosis_command(struct app *c, const struct diagnosis *d, const struct finding *f);
/* Vets the commands in the list of all runbooks. */
void diagnosis_vet_runbooks(struct app *c, struct vetter *v, struct diagnosis *d);

enum diagnosis_form { DIAGNOSIS_BRIEF, DIAGNOSIS_FULL, DIAGNOSIS_WITH_REPAIR };
void diagnosis_show(struct app *c, const struct diagnosis *d, enum diagnosis_form form, struct buf *b);
void diagnosis_print_json(struct app *c, struct diagnosis *d);

#endif
