/* yaml_print.h: converts a val to YAML text, for world files and other files that people edit. */
#ifndef VALUE_YAML_PRINT_H
#define VALUE_YAML_PRINT_H

#include "value/val.h"

/* Appends v as block YAML with a newline at the end. A short list or map is printed on one line if it contains only scalars and empty lists or maps. Keys keep
 * their order.
 *
 * Parsing the output with yaml_parse gives v again, except that invalid UTF-8 becomes U+FFFD and secrets become "***". Strings are in quotes if the core schema
 * or a parser for YAML 1.1 could read them as another type (yes, on, 2026-01-01, 1_000). */
void yaml_print(const struct val *v, struct buf *out);

#endif
