/* reading_words.h: the commands and requests of the readings, as a plan shows them. */
#ifndef PLAN_WORDING_READING_WORDS_H
#define PLAN_WORDING_READING_WORDS_H

#include "runbook/runbook.h"

/* Returns a map: the name of a reading → {command, url, on, become}, as far as the reading has these keys. The texts have the
 * values of their expressions. ${{ item }} becomes <item>, and each other expression without a single known value stays. */
const struct val *reading_words(struct arena *a, struct sandbox *sandbox, const struct runbook *rb, const struct scope *scope);

#endif
