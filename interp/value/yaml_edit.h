/* yaml_edit.h: adds entries to a YAML file, and keeps every byte that the file has: comments, order, quotes and line ends. */
#ifndef VALUE_YAML_EDIT_H
#define VALUE_YAML_EDIT_H

#include "value/val.h"

/* Appends the text of `src` to `out`, with the pairs of `entries` at the end of the map under the top-level key `key`. doc: the
 * result of yaml_parse for `src`. The new entries follow the indentation, the line ends and the style (block or flow) of the map.
 * Returns false and appends nothing if the new text would differ from `doc` in anything else than the new entries. */
bool yaml_add_entries(struct arena *a, const struct source *src, const struct val *doc, const char *key,
                      const struct val *entries,
                      struct buf *out);
/* Appends the pairs of a map as block YAML, with `indent` before and `line_end` after each line. */
void yaml_print_entries(const struct val *entries, const char *indent, const char *line_end, struct buf *out);

#endif
