/* fields.h: the keys of runbooks with their help texts, and likely wrong keys, such as the names that other tools use. */
#ifndef RUNBOOK_FIELDS_H
#define RUNBOOK_FIELDS_H

#include "runbook/runbook.h"

extern const struct field source_fields[];
extern const struct field_alias step_aliases[], runbook_aliases[];

#endif
