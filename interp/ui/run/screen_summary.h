/* screen_summary.h: the summary at the end of a run. The summary shows the cluster before and after the run, the lost data, and the copies that remain. */
#ifndef UI_RUN_SCREEN_SUMMARY_H
#define UI_RUN_SCREEN_SUMMARY_H

#include "ui/run/screens.h"

struct summary {
    struct arena *arena;
    const struct live_spec *spec;
    struct map *before, *now; /* part of the state → struct picture_line * */
    struct map *tolerance;    /* part of the state → a sentence about how many members can fail. "" if the quorum is lost, split or not known */
    size_t blocked;           /* number of steps that did not begin because of a failure */
};

/* spec must live as long as the summary. */
void summary_init(struct summary *v, struct arena *a, const struct live_spec *spec);
void summary_update(struct summary *v, const struct event *e);
/* Appends the summary. Returns whether the run has destroyed data permanently, may have done so, or has kept a copy. */
bool summary_print(const struct summary *v, const struct run *r, struct style s, struct buf *out);

#endif
