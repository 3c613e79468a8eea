/* plan_nodes.h: the stages from the lines of a plan to its tree (plan_tree.h). Only the files of these stages use this header.
 *
 *   plan_say.c, plan_losses.c  describe one line in phrases
 *   plan_nodes.c               collects the lines of one step, for all items, in one node
 *   plan_rows.c                chooses the rows and their numbers
 *   plan_pattern.c             writes the phrases of all items of a node as one text */
#ifndef UI_PLAN_NODES_H
#define UI_PLAN_NODES_H

#include "plan/wording.h"
#include "ui/plan_tree.h"

/* One pass through the steps of a loop. */
struct turn {
    struct turn *outer;     /* the turn of the enclosing loop, or NULL */
    struct node *loop;
    const struct val *item;
    const char *label;      /* the name of the item, which is unique in its list */
    bool is_active;         /* the tree shows a step of this turn */
    const struct node *mark; /* used while the turns of a node are counted */
};

struct saying {
    enum text_role role;
    struct phrase phrase;
};

/* The texts of a node for one turn. */
struct instance {
    const struct plan_line *line;
    struct turn *turn; /* NULL outside loops */
    struct saying *sayings;
    size_t nsayings, cap;
    struct turn *turns; /* NODE_LOOP: one turn for each item */
    size_t nturns, nspare; /* nspare: the last items of a try_each, which run only after a failure */
};

enum node_kind {
    NODE_STEP, /* a step. Its children are its NODE_ROW, the steps inside it, and its rescue steps */
    NODE_LOOP, /* a step with a list. Its children are the NODE_STEP of its items */
    NODE_ROW,  /* the instances of a step that have the same phrases, apart from their values */
};

struct node {
    enum node_kind kind;
    const struct step *step;
    struct node *parent, *first, *next;
    struct instance *instances; /* NODE_ROW and NODE_LOOP */
    size_t ninstances, cap;
    bool is_spare;              /* the step runs only if another step fails */
    const struct expr *condition, *exception; /* see struct wording */
    bool is_shown;              /* the node is or contains a NODE_ROW */
    bool is_open;               /* NODE_LOOP: the plan has no lines for the items */
    bool is_unpredicted;        /* NODE_ROW: see plan_row.unpredicted */
    const char *placeholder;    /* NODE_LOOP: such as "item". NULL: the loop has no heading, because it has only one turn */
    struct plan_row *first_row, *last_row; /* the outermost rows of the node */
    struct node **needs;        /* the shown steps of the same list for which this step waits */
    size_t nneeds, needs_cap;
    const struct node *mark;    /* used while `needs` is computed */
};

struct tree_builder {
    struct arena *arena;
    const struct plan *plan;
    enum tree_form form;
    struct plan_tree *tree;
    struct map *restorers; /* see plan_find_restorer */
};

/* ---- plan_say.c, plan_losses.c ---- */

/* Adds a text to the instance. Returns its phrase, which is valid until the next call. text: its first words, or NULL. */
struct phrase *say(struct arena *a, struct instance *in, enum text_role role, const char *text);
/* Whether the tree has a row for this line, if no steps inside it have lines. */
bool line_is_shown(const struct tree_builder *b, const struct plan_line *l);
bool line_is_unsure(const struct plan_line *l);
/* Whether the step runs only after a failure. */
bool line_is_spare(const struct plan_line *l);
/* Describes in->line. */
void say_line(struct tree_builder *b, struct instance *in);
void say_losses(struct tree_builder *b, struct instance *in);
/* Adds the step's keys that only the full form shows, such as `timeout`. */
void say_settings(struct tree_builder *b, struct instance *in, const struct step *st);
/* Calls `see` for the step. If the step uses a runbook, also calls `see` for all steps of that runbook. */
void each_hidden_step(const struct step *st, void (*see)(void *ud, const struct step *st), void *ud);

/* ---- plan_nodes.c ---- */

/* Returns the root, and fills tree->nodes. */
struct node *nodes_make(struct tree_builder *b);

/* ---- plan_pattern.c ---- */

/* Adds the texts of a node to its row. All rows must have their numbers. */
void pattern_write(struct tree_builder *b, struct node *n, struct plan_row *row);
/* Returns "step 3", "one of the steps 3-5", or the ID in quotes if the node has no rows. */
const char *node_reference(struct arena *a, const struct node *n);
/* Returns the labels as "a, b, c", with quotes if necessary. The short form omits the middle of a long list. */
const struct val *labels_text(const struct tree_builder *b, const char *const *labels, size_t n);

#endif
