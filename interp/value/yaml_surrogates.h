/* yaml_surrogates.h: lets libyaml read a character that JSON has escaped as a surrogate pair, such as "\ud83d\ude00" (RFC 8259,
 * section 7). libyaml 0.2.5 rejects each escaped surrogate. */
#ifndef VALUE_YAML_SURROGATES_H
#define VALUE_YAML_SURROGATES_H

#include "base/arena.h"

/* Returns a text of the same length, with an escape such as \U0001F600 for each pair in double quotes. Spaces after the closing
 * quote keep the positions of the other tokens. A surrogate without its partner stays. The text must be UTF-8 without NUL. */
const char *yaml_join_surrogates(struct arena *a, const char *text);

#endif
