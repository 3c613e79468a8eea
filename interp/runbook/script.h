/* script.h: the files of the key `script`, and the list of all commands of a runbook. */
#ifndef RUNBOOK_SCRIPT_H
#define RUNBOOK_SCRIPT_H

#include "runbook/runbook.h"

/* Where a line of a script comes from. */
struct script_line {
    const struct source *src; /* the file as it is on the disk */
    uint32_t number;
};

struct script_include {
    const char *name; /* as it is written in the line with `# include` */
    const struct source *src, *by;
};

struct script_file {
    const char *name;              /* as it is written in the step */
    struct mark mark;              /* of this name */
    const struct source *src;      /* the path and the text, with the included files */
    struct map *files;             /* path → const struct source *, for the file itself and each included file */
    struct script_include *includes; /* one for each such line in these files */
    size_t nincludes, includes_cap;
    struct script_line *lines;     /* one for each line of src */
    size_t nlines;
    char digest[65];               /* SHA-256 of the text */
    bool is_shipped;
    const struct val *interpreter; /* a list: the program and its options */
};

/* Returns the name of the shell that runs the step's `shell` or `script`, such as "sh" or "bash". Returns NULL for another
 * interpreter, and for a step without a script. */
const char *script_shell(const struct step *st);
/* Returns the position of len bytes at this offset of st->script. */
struct mark script_mark(const struct step *st, size_t offset, size_t len);

typedef void command_visit_fn(void *ud, const struct step *st);
/* Calls fn once for each step and each reading with `command`, `shell` or `script`, also in the runbooks that rb uses. */
void runbook_each_command(const struct runbook *rb, command_visit_fn *fn, void *ud);
/* The same for the commands that ask the members of clusters. site can be NULL. */
void site_each_command(const struct site *site, command_visit_fn *fn, void *ud);

#endif
