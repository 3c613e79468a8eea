/* probe_schema.h: checks a part of the state against the schema that its probe declares. The check uses these keys of a schema:
 *   {type = "map", keys = {…}, of = …}
 *   {type = "list", of = …}
 *   {type = "string|integer|number|boolean"}
 * Each form can also have `enum = {…}` and `required = true`. All other types accept all values. The table schema_fields in lua/library/decl.c has all
 * keys of a schema. */
#ifndef RUNBOOK_PROBE_SCHEMA_H
#define RUNBOOK_PROBE_SCHEMA_H

#include "value/val.h"

/* Whether a value matches the schema. If the value does not match, *ret_why describes the first error: "nodes.x.role: expected string, got an
 * integer". Facts that could not be observed always match. If the schema of a map has `keys`, but no `of`, other keys are
 * errors. */
bool probe_schema_fits(struct arena *a, const struct val *schema, const struct val *v, const char **ret_why);
/* The schema of the value at a key: its entry in `keys`, otherwise `of`, otherwise NULL. */
const struct val *probe_schema_below(const struct val *schema, const char *key);

#endif
