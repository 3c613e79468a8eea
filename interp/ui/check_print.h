/* check_print.h: prints the result of `quorate check` in the formats of -o. With every format, quorate also prints errors and warnings to standard error. */
#ifndef UI_CHECK_PRINT_H
#define UI_CHECK_PRINT_H

#include "runbook/runbook.h"

struct checked {
    const char *name;                /* the name or file on the command line */
    const struct runbook *rb;        /* NULL: the runbook is not valid */
    size_t ncases;                   /* not 0: the file is a valid drill or test, and rb is NULL */
    bool is_site, is_system;         /* the file is the site file or a system.yaml, and rb is NULL */
    bool is_valid;                   /* only for these two kinds */
    const struct diag *const *diags; /* the errors and warnings of this runbook */
    size_t ndiags;
};

struct check_report {
    const struct checked *checked;
    size_t n;
    const struct err *err; /* all errors and warnings */
    const char *version;   /* the version of quorate */
};

struct check_format {
    const char *name; /* for -o */
    void (*print)(const struct check_report *r, struct arena *a, struct buf *out);
};
extern const struct check_format check_formats[]; /* ends with {0}; the first format is the default */

#endif
