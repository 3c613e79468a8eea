/* pages.h: builds the values for html/page.html from a run or a plan. */
#ifndef UI_HTML_PAGES_H
#define UI_HTML_PAGES_H

#include "ui/plan/screen.h"
#include "ui/run/history.h"

/* How much a report shows of each step. The report uses at least DETAIL_LONG for a step that has ended the run, and for a step whose outcome is unknown. */
enum html_detail {
    DETAIL_ALL,   /* complete values, all notes, and the printed lines */
    DETAIL_LONG,  /* shortened values, and the last notes */
    DETAIL_SHORT, /* like DETAIL_LONG, with shorter values */
    DETAIL_NONE,  /* like DETAIL_SHORT, without inputs and outputs */
};
/* kept: the result of kept_texts (screens.h), or NULL. */
const struct val *html_report(struct canvas *c, const struct history *h, const struct val *kept, enum html_detail detail);
/* Does not use w->pictures. now: the time of the plan, in ms since 1970. */
const struct val *html_plan(struct canvas *c, const struct plan *p, const struct site *site, const struct plan_words *w, int64_t now);

#endif
