/* saved.h: converts plans to and from documents that can be saved. These functions do no I/O.
 *
 * A saved plan is one JSON document. The table `saved_in` in saved.c describes it. Its lines are the entries of a record
 * (record/record.h), with *** for each secret. */
#ifndef PLAN_SAVED_H
#define PLAN_SAVED_H

#include "plan/plan.h"

#define SAVED_FORMAT "1.4"

struct saved {
    const struct val *doc;      /* the whole document */
    const char *id, *made, *folder;
    const char *version;        /* the version of quorate that made the plan */
    const struct val *runbook;  /* {name, asked, version, digest, subs: {name: digest}} */
    const struct val *library;  /* {folders, files: {file: digest}, digest} */
    const struct val *site;     /* {file, name, digest}. NULL: there was no site file */
    const char *world;          /* the world file for which the plan was made. NULL: the plan was made for a real cluster */
    const struct val *inputs;   /* the inputs that were given: name → {value} or {from} */
    const struct val *attested; /* a list of the attested members */
    const struct val *lines, *before;
};

/* Checks a document and fills *ret, which then points into the document. Errors: bad-plan, and the errors of schema_check. */
bool saved_parse(const struct val *doc, struct saved *ret, struct err *err);

/* Returns the lines of a plan in the format of a saved plan. */
const struct val *saved_lines(struct arena *a, const struct plan *p);
/* Returns such lines as `lines` of a record. */
const struct val *saved_entries(struct arena *a, const struct val *lines);
/* The value of run.id while quorate plans. */
#define PLAN_RUN_ID "plan"
/* Converts the value to the format of a saved plan, with *** for each secret. Replaces run_id by PLAN_RUN_ID,
 * so that values of a run can be compared with values of a plan. */
const struct val *saved_normal(struct arena *a, const struct val *v, const char *run_id);
/* The digests of all runbooks that the runbook rb uses: name → digest. */
const struct val *saved_subs(struct arena *a, const struct runbook *rb);

/* Removes from the entries of an earlier release, and from those of the plan p, what an upgrade can change: new waits, and the
 * text of shipped scripts. */
void saved_upgrade(struct arena *a, const struct plan *p, const struct val **then, const struct val **now);
/* Returns the beginning of a value as text. */
const char *saved_value_text(struct arena *a, const struct val *v);

/* A fact that differs between two states. */
struct saved_fact {
    const char *path;       /* such as "db.engines.node3.answers" */
    const char *then, *now; /* the old and the new value as text. NULL: this state does not have the fact */
    bool evidence;          /* the schema of the probe marks the fact as information for the operator only */
    unsigned depth;         /* the number of names in the path */
    enum val_kind kind;     /* the kind of the new value, or of the old value if there is no new value */
};
/* Compares two observed states (part → value), and returns the number of differences. *ret is sorted by `evidence` (false
 * first), then by `depth`, then by kind (booleans first), then by `path`. schemas: part → the schema of its probe, if the probe has a schema. */
size_t saved_facts(struct arena *a, const struct val *then, const struct val *now, const struct val *schemas,
                   const struct saved_fact **ret);

#endif
