/* fold.h: functions for applying events to a run. Only files in run/ include this header. */
#ifndef RUN_FOLD_H
#define RUN_FOLD_H

#include "run/run.h"

/* Call this after an item has returned to ITEM_NEW. Ends the fan if too many other items have failed and no item is running. */
void fold_unbegun(struct run *r, struct fan *f);
/* Sets the paths of the new fans inside an item, and adds these fans to run.fans. */
void fold_name_fans(struct run *r, struct item *owner);
/* Applies EV_UNDO, which begins the undo steps of an item. */
bool fold_undo(struct run *r, const struct event *e, struct err *err);
/* Ends the undo steps of an item. */
void fold_undone(struct run *r, struct item *it, enum outcome outcome);
/* Applies EV_RESUMED, which resets the steps that can continue. */
bool fold_resumed(struct run *r, const struct event *e, struct err *err);

#endif
