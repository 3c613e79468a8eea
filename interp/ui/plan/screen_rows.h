/* screen_rows.h: prints the tree of a plan as numbered and indented lines. */
#ifndef UI_PLAN_SCREEN_ROWS_H
#define UI_PLAN_SCREEN_ROWS_H

#include "ui/plan/tree.h"
#include "ui/terminal/style.h"

/* is_whole: no step has run before the first row. */
void plan_rows_print(struct arena *a, const struct plan_tree *t, bool is_whole, struct style s, struct buf *out);

#endif
