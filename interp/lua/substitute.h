/* substitute.h: replaces the references `with.NAME` in expressions and templates by the text of other templates. */
#ifndef LUA_SUBSTITUTE_H
#define LUA_SUBSTITUTE_H

#include "lua/expr.h"

struct substitution {
    struct arena *arena;
    const struct val *values; /* NAME → a value that can contain ${{ … }}. These templates must have a correct syntax */
    struct mark mark;         /* the position of the results */
    /* Set if the text reads a name that it must not read: with.NAME without a value, or a name that only the values can read,
     * such as `item`. A parameter of a function with such a name would hide the name from the values. */
    const char *wrong_name;
};

/* Both functions leave syntax errors in the text, so that the parser reports them. */
const struct val *substitute_expression(struct substitution *s, const struct val *v);
const struct val *substitute_template(struct substitution *s, const struct val *v);

#endif
