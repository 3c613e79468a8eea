/* tree.h: the steps of a plan as people read them, for the screen, the HTML page and the comparison of two plans.
 *
 * The tree follows the steps of the runbook. A loop is one row with its steps inside. A value that differs between the items
 * becomes a name such as <port>, and the row lists its values. The short form omits steps that change nothing, and short optional
 * waits. */
#ifndef UI_PLAN_TREE_H
#define UI_PLAN_TREE_H

#include "base/map.h"
#include "plan/plan.h"

/* The texts of a row have this order. */
enum text_role {
    TEXT_SENTENCE, /* what the step does */
    TEXT_PLACE,    /* where and how the command runs, such as "on node1:" */
    TEXT_COMMAND,
    TEXT_REMARK,   /* a few words in brackets, such as "(up to 2 min)" */
    TEXT_DOUBT,    /* like TEXT_REMARK, if the step may not run */
    TEXT_CAUTION,  /* a sentence of the step's `note` */
    TEXT_LOSS,     /* a sentence about destroyed data, or about a refusal */
    TEXT_WARNING,  /* a sentence that needs the operator's attention */
    TEXT_NOTE,     /* any other sentence */
    TEXT_DETAIL,   /* a separate line, such as the values for one item */
    TEXT_VERBATIM, /* a line of a script or a file, as one word */
    TEXT_BASIS,    /* the path of one item and the basis of its prediction, as one word */
};

struct row_text {
    enum text_role role;
    const struct val *words; /* strings. A quoted word of a command can contain spaces, and must stay on one line */
};

struct plan_row {
    const char *number;           /* "3" or "3.1". In the full form, the ID, because a new step would change the numbers */
    const struct plan_line *line; /* the line of the first item; NULL for a heading, such as "for node1, node2, one at a time:" */
    struct row_text *texts;
    size_t ntexts, cap;
    struct plan_row *inside, *next, *heading; /* heading: the row that contains this row, or NULL */
    struct plan_row *omitted;     /* TREE_VERBOSE: the rows before this row that the short form omits. They have no numbers */
    bool is_loop;                 /* the row is the heading of a loop */
    enum known known;             /* the weakest mark of all items */
    const char *no_return; /* only at the top level: the first part of the state that cannot be restored after this row, "" if the
                              action names no part, or NULL */
    bool has_verb;                /* the first word of the sentence is the author's word, not a value */
    bool destroys;
    bool unsure;                  /* quorate decides only during the run whether this step runs */
    bool late;                    /* the step belongs to a runbook that quorate plans again when the run reaches this runbook */
    bool spare;                   /* the step runs only if another step fails */
    bool unpredicted;             /* the step can change something, and quorate does not know its effect */
    bool is_fold;                 /* the title of this shipped helper or group can stand for the steps inside */
    bool is_minor;                /* the step is inside a fold, and has no loss, question, note or change of a role */
    bool is_hidden;               /* TREE_BRIEF: the screen omits the row, but the row keeps its number */
    bool is_joined;               /* TREE_BRIEF: the row is hidden, because the heading of its loop has its texts */
};

struct plan_tree {
    struct plan_row *first;
    struct plan_row **rows; /* all rows in the order of the screen, each heading before its steps */
    size_t nrows, cap;
    struct map *nodes;      /* path → struct node *, see nodes.h */
    struct plan_row *omitted; /* like plan_row.omitted, after the last row */
    const struct val *skips;  /* sentences about the items that loops skip */
    bool hides_commands;      /* TREE_BRIEF: a shipped step has a command that its row lacks */
};

enum tree_form {
    TREE_SHORT,   /* shortens long lists, scripts and files */
    TREE_BRIEF,   /* like TREE_SHORT, but shipped steps have only their titles, notes and losses */
    TREE_VERBOSE, /* has the same rows and numbers, but omits nothing */
    TREE_FULL,    /* for comparisons: has IDs instead of numbers, all items, all waits, and the inputs and limits of each step */
    TREE_DOCUMENT, /* for plan/wording/document.h: has all steps. Outside commands and scripts, values have code marks */
};

const struct plan_tree *plan_tree_make(struct arena *a, const struct plan *p, enum tree_form form);
struct rollback;
/* Each section of the rollback gets a heading. *ret_crossing: the numbers of the headings that cross a loss, as keys. */
const struct plan_tree *plan_tree_of_rollback(struct arena *a, const struct rollback *r, enum tree_form form,
                                              const struct val **ret_crossing);
struct document;
struct document_lines;
/* *ret_undo: the first row of the rollback, or NULL. Its numbers begin with U. */
const struct plan_tree *plan_tree_of_document(struct arena *a, const struct document *d, const struct plan_row **ret_undo);
const struct plan_tree *plan_tree_of_reading(struct arena *a, const struct runbook *rb, const struct document_lines *reading);
/* Returns the row of the step instance at this path, or NULL. */
const struct plan_row *plan_tree_find(const struct plan_tree *t, const char *path);
/* Returns the first row of the loop at this path, if the plan shows this row and expects it to run. Otherwise returns NULL. */
const struct plan_row *plan_tree_find_loop(const struct plan_tree *t, const char *path);
/* Returns the row, or else the nearest heading around it that is not hidden. row can be NULL. */
const struct plan_row *row_or_heading(const struct plan_row *row);
/* Whether a row inside this row is not hidden. */
bool row_has_visible_steps(const struct plan_row *row);
/* Whether a step that is decided during the run can change this part of the state. */
bool plan_tree_may_change(const struct plan_tree *t, const char *part);
/* Returns the `id` that the author has given to the step of a row, or NULL. */
const char *row_own_id(const struct plan_row *row);
/* Whether the script of the step has too many lines for the short form. */
bool script_is_long(const struct step *st);
/* Returns the file of a script, such as "script fix.sh" or "script at fix.yaml:12". */
const char *script_reference(struct arena *a, const struct step *st);
/* Returns the words with spaces between them. */
const char *row_text_join(struct arena *a, const struct row_text *text);
/* Like row_text_join, for a text outside its row. Adds the items of the loops around the row. */
const char *row_text_for_items(struct arena *a, const struct plan_row *row, const struct row_text *text);

#endif
