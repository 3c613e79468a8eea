/* fields.h: the keys of runbooks with their help texts. Also lists wrong keys that authors often write, such as the keys of other tools. */
#ifndef RUNBOOK_FIELDS_H
#define RUNBOOK_FIELDS_H

#include "runbook/runbook.h"

extern const struct field source_fields[], fix_fields[];
extern const struct field_alias step_aliases[], runbook_aliases[], fix_aliases[];

#endif
