/* yaml.h: converts YAML text to val with the core schema of YAML 1.2 (https://yaml.org/spec/1.2.2/#103-core-schema). yes, no, on and off are strings.
 * The key << merges other maps into the map that contains the key (https://yaml.org/type/merge.html), unless the key is in quotes. The map's own keys take
 * precedence.
 *
 * yaml_parse reports these errors, each with its position:
 *   - duplicate keys, and keys that are lists, maps or aliases
 *   - tags outside of the core schema
 *   - numbers that do not fit into 64 bits
 *   - a second document, or an empty file
 *   - aliases without an anchor, aliases that contain themselves, and aliases that expand beyond the limit
 *   - input that is too deep or too large
 *   - invalid UTF-8, control characters, and tabs as indentation
 *   - any other syntax error */
#ifndef VALUE_YAML_H
#define VALUE_YAML_H

#include "value/val.h"

struct yaml_limits {
    size_t max_bytes; /* default 16 MiB */
    size_t max_depth; /* default 64 */
    size_t max_nodes; /* counted after aliases are expanded. Default: 1,000,000 */
    bool is_data;     /* a program has written the text. An integer that does not fit into 64 bits is accepted, as in JSON */
    bool is_stream;   /* the result is a list of the documents that have content. A value with the tag !NAME
                       * becomes the map {"!NAME": value} */
};
extern const struct yaml_limits yaml_default_limits;

/* limits == NULL means the defaults. The source must live longer than the val, because positions refer to the source. Can report several errors, but stops at a
 * syntax error. */
bool yaml_parse(struct arena *a, const struct source *src, const struct yaml_limits *limits, const struct val **ret, struct err *err);

#endif
