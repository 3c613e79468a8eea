/* quote.h: the arguments of a command, as plans and logs show them. */
#ifndef BASE_QUOTE_H
#define BASE_QUOTE_H

#include "base/arena.h"

/* Returns a text as a word, or a part of a word, for a shell. Masks secrets, and makes control characters visible. */
const char *quote_for_shell(struct arena *a, const char *text, bool is_first_word);

#endif
