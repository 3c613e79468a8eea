/* yaml_source.h: the text that libyaml reads. It turns libyaml's positions into marks, and explains why a text is not YAML. */
#ifndef VALUE_YAML_SOURCE_H
#define VALUE_YAML_SOURCE_H

#include "base/arena.h"
#include "base/err.h"

#include <yaml.h>

struct yaml_source {
    const struct source *src;
    struct err *err;
    const size_t *lines; /* the offset of each line's first byte, and a last entry after the end of the text */
    size_t nlines;
    size_t bom;          /* length of the byte order mark, which quorate does not pass to libyaml */
    struct {
        size_t line, column, off;
    } near;              /* the last converted position. The next search starts here, because a line can have several megabytes */
};

/* Fails with an error if the text has a character that YAML does not allow. */
bool yaml_source_open(struct yaml_source *r, struct arena *a, const struct source *src, struct err *err);

/* The mark ends with the line of `start`. */
struct mark yaml_source_mark(struct yaml_source *r, yaml_mark_t start, yaml_mark_t end);

/* Adds the error of a parser that has failed. */
void yaml_source_explain(struct yaml_source *r, const yaml_parser_t *p);

#endif
