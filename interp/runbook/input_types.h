/* input_types.h: checks that a value has the type of an input, and converts text to this type. Only input.c uses this header. */
#ifndef RUNBOOK_INPUT_TYPES_H
#define RUNBOOK_INPUT_TYPES_H

#include "runbook/load.h"

struct conversion {
    struct arena *a;
    const struct input *in;
    const struct site *site;
    struct mark at;
    struct err *err;
    bool as_is; /* do not convert text to other types, so the value must have the right type already (input_fits) */
    /* the value is for an action or a probe. quorate then converts a number to a string if necessary, because
     * authors cannot quote the result of ${{ … }} */
    bool computed;
};

/* Returns false after an error. Does not check the limits of the input, such as `enum`. */
bool input_convert_type(const struct conversion *c, const struct val *v, const struct val **ret);

#endif
