/* fields.h: the keys of runbooks with their help texts. Also lists common mistakes, such as the key names of other tools. */
#ifndef RUNBOOK_FIELDS_H
#define RUNBOOK_FIELDS_H

#include "runbook/runbook.h"

extern const struct field source_fields[];
extern const struct field_alias step_aliases[], runbook_aliases[];

#endif
