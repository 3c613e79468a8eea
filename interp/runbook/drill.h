/* drill.h: reads NAME.drill.yaml, and makes a runbook of each part of a case. cmd/drill carries the cases out. */
#ifndef RUNBOOK_DRILL_H
#define RUNBOOK_DRILL_H

#include "runbook/runbook.h"

extern const struct field drill_fields[];

enum drill_part { DRILL_VALUES, DRILL_BREAK, DRILL_WORKS, DRILL_VERIFY, DRILL_PARTS };

/* The runbook of DRILL_VALUES has the case's `vars`, and its `if` as the only precondition. Its last variable is a map with the
 * keys of the case that have templates. It is never carried out. The other parts get all these variables in one input. */
#define DRILL_GIVEN "drill_case"
#define DRILL_INPUT "drill_vars"

struct drill_case {
    const char *name;
    const struct val *doc;
    const struct made_runbook *parts[DRILL_PARTS]; /* NULL: the case does not have this part */
    const char *missing;                           /* a key of `drills` that the case needs and the site lacks, or NULL */
};

struct drill_file {
    const struct source *src;
    const char *name;    /* for people: the name of the runbook */
    const char *word;    /* names the file on the command line */
    const char *runbook; /* for runbook_load. NULL: all cases follow the advice */
    struct drill_case *cases;
    size_t ncases;
};

/* Returns the length of a path without .drill.yaml or .drill.yml, or 0 if it has another ending. */
size_t drill_stem_len(const char *path);
/* name: the path of the file, or its name in ld->files without runbooks/ and the ending. */
bool drill_read(struct loader *ld, const char *name, struct drill_file *ret, struct err *err);
/* Loads the runbook and the parts of all cases for any cluster, and calls fn for each of them. fn can be NULL. */
bool drill_check(struct loader *ld, const struct drill_file *f, void (*fn)(const struct runbook *rb, struct err *err),
                 struct err *err);
/* Returns the runbook that the site names under this key of `drills`, for runbook_load; or NULL. site can be NULL. */
const char *drill_site_runbook(struct arena *a, const struct site *site, const char *key);

#endif
