/* fold.h: functions for applying events to a run. Only files in run/ include this header. */
#ifndef RUN_FOLD_H
#define RUN_FOLD_H

#include "run/run.h"

/* Call this after an item has returned to ITEM_NEW. Ends the fan if too many other items have failed and no item is under way. */
void fold_unbegun(struct run *r, struct fan *f);
/* Sets the paths of the new fans inside an item, and adds these fans to run.fans. */
void fold_name_fans(struct run *r, struct item *owner);
/* Applies EV_UNDO: the undo steps of an item begin. */
bool fold_undo(struct run *r, const struct event *e, struct err *err);
/* Ends the undo steps of an item. */
void fold_undone(struct run *r, struct item *it, enum outcome outcome);
/* Applies EV_RESUMED: resets the steps that can continue. */
bool fold_resumed(struct run *r, const struct event *e, struct err *err);

#endif
