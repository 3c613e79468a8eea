/* schemas.h: the JSON Schemas of the files that users write. */
#ifndef CMD_DOC_SCHEMAS_H
#define CMD_DOC_SCHEMAS_H

#include "lua/library/library.h"

extern const char *const schema_names[]; /* ends with NULL */

/* Returns NULL for an unknown name. lib declares some keys of a site. With NULL, the shipped library does. */
const struct val *schema_named(struct arena *a, struct library *lib, const char *name);

#endif
