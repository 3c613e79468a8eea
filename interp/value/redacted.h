/* redacted.h: removes secrets from a value before it leaves the process. */
#ifndef VALUE_REDACTED_H
#define VALUE_REDACTED_H

#include "value/val.h"

/* Returns v with *** in place of each secret in a string or a key (see base/redact.h). A number that is a secret also becomes ***. Returns v itself if it
 * contains no secret. quorate masks a value before converting it to JSON, because masking the JSON text could make the text invalid. */
const struct val *redacted(struct arena *a, const struct val *v);
/* Whether a text in v contains ***. In recorded values, *** usually replaces a secret. */
bool is_masked(const struct val *v);
bool has_masked_key(const struct val *map); /* checks only the keys of this map, and ignores nested maps */

#endif
