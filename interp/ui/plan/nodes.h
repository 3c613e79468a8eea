/* nodes.h: the stages from the lines of a plan to its tree (tree.h). Only the files of these stages use this header.
 *
 *   say.c, losses.c, command.c  describe one line in phrases
 *   keys.c        adds the keys that only a document shows
 *   nodes.c       collects the lines of one step, for all items, in one node
 *   brief.c       finds the shipped steps that one row can stand for, and hides them in TREE_BRIEF
 *   rows.c        chooses the rows and their numbers. conditions.c describes their conditions
 *   tree.c        calls these stages for a plan, a rollback or a document
 *   pattern.c     writes the phrases of all items of a node as one text. words.c splits it into words
 *   names.c       explains the names in conditions, such as steps.check
 *   omitted.c     describes the lines that have no row
 *   lookup.c      finds rows and their effects in the finished tree */
#ifndef UI_PLAN_NODES_H
#define UI_PLAN_NODES_H

#include "plan/wording/wording.h"
#include "ui/plan/tree.h"

/* One pass through the steps of a loop. */
struct turn {
    struct turn *outer;     /* the turn of the enclosing loop, or NULL */
    struct node *loop;
    const struct val *item;
    size_t index;           /* the place of the item in its list, from 0. Skipped items count, too */
    const char *label;      /* the name of the item, which is unique in its list */
    bool is_active;         /* the tree shows a step of this turn */
    const struct node *mark; /* used while the turns of a node are counted */
};

struct saying {
    enum text_role role;
    struct phrase phrase;
    const struct step *group; /* for the variables of `env`: the group that sets them, or NULL */
    size_t most_lines;        /* TEXT_VERBATIM: the short form shows only so many lines. 0: all */
    size_t variables_at;      /* the index of the piece from which the phrase lists variables of `env`. 0: it has none */
    bool is_blank;            /* a row omits the saying if this holds for all its instances */
};

/* The lines from `at` up to `end`. */
struct span {
    const struct plan_line *at, *end;
};

/* A shipped helper or group whose row stands for its steps. It has a row in each form with numbers, so the numbers agree. */
struct fold {
    struct val *nodes;              /* keys: the nodes on which its steps run */
    const struct plan_line **noted; /* the steps whose notes the row takes over */
    size_t nnoted, cap;
};

/* The texts of a node for one turn. */
struct instance {
    const struct plan_line *line;
    const struct fold *fold; /* or NULL */
    bool is_minor;           /* see plan_row */
    struct turn *turn; /* NULL outside loops */
    bool has_condition; /* the tree shows the condition of this step, or of a step around it */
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
    const struct plan_line *reread; /* the first line whose condition or list the run reads again, or NULL */
    const struct plan_line *reread_values; /* the same for its values */
    const struct val *guesses;  /* of its list or its values, see struct reread; or NULL */
    size_t nlines;
    const struct plan_line **conditional; /* the lines of a step that has any condition */
    size_t nconditional, conditional_cap;
    const struct plan_line **omitted; /* TREE_VERBOSE: the lines without a row */
    size_t nomitted, omitted_cap;
    struct instance *skipped;   /* the lines in a loop that a condition skips, so that they have no row */
    size_t nskipped, skipped_cap;
    bool is_shipped;            /* see plan_line.is_shipped */
    bool is_shown;              /* the node is or contains a NODE_ROW */
    bool is_fold;               /* NODE_STEP: an instance of its row has a fold */
    struct plan_row *only_row;  /* NODE_LOOP: the row of TREE_BRIEF that can list the items for the placeholder, or NULL */
    bool is_listed;             /* NODE_LOOP: only_row lists them */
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
    enum tree_form form; /* never TREE_BRIEF, which is TREE_SHORT with is_brief */
    bool is_brief, has_folds;
    struct plan_tree *tree;
    struct map *restorers; /* see plan_find_restorer */
    struct map *skips;     /* a loop and a reason → struct skip * (omitted.c) */
    struct map *environments; /* a group and the text of its variables → struct environment * (command.c) */
    struct map *listed_variables; /* the text of a whole environment → the first row that lists it (command.c) */
};

/* ---- say.c, losses.c ---- */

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
/* The same for the heading of a group. The other forms show `verify` and `on_failure`. */
void say_group_settings(struct tree_builder *b, struct instance *in, const struct node *group);
/* Returns how a loop goes through its items, such as ", one at a time". */
const char *describe_pace(struct arena *a, const struct node *loop, const struct instance *in);
/* Calls `see` for the step. If the step uses a runbook, also calls `see` for all steps of that runbook. */
void each_hidden_step(const struct step *st, void (*see)(void *ud, const struct step *st), void *ud);

/* ---- brief.c ---- */

/* Whether a fold must not hide this line. has_lines: the plan has lines for the steps inside it. */
bool line_needs_attention(const struct plan_line *l, bool has_lines);
/* Returns NULL unless the step is a fold. */
const struct fold *fold_make(const struct tree_builder *b, const struct plan_line *l, struct span inside, bool is_in_fold);
/* f: the fold around the line, or NULL. */
bool fold_hides(const struct fold *f, const struct plan_line *l, bool has_lines);
/* Whether the title of the step replaces its command and its settings. */
bool line_is_brief(const struct tree_builder *b, const struct plan_line *l);
/* Names the nodes of the step that its sentence lacks. */
void say_nodes(struct tree_builder *b, struct instance *in);
/* Returns the place of the name in the text, where it is a whole word; or NULL. Both can be NULL. */
const char *find_name(const char *text, const char *name);
/* Whether the title names the members that the step changes, and hides no change of the leader. */
bool title_tells_change(const struct plan_line *l);
/* Sets is_hidden in a list of rows. Returns whether all of them are hidden. */
bool rows_hide(struct plan_row *first, bool is_in_fold);
/* Moves the texts of loop->only_row to the heading of the loop. */
void loop_join_rows(struct arena *a, const struct node *loop);

/* ---- keys.c ---- */

/* Returns an expression or a name as a code span in a document, and unchanged in the other forms. */
const char *as_code(const struct tree_builder *b, const char *text);
/* Whether a document needs a row for this group. */
bool group_has_keys(const struct step *st);
void say_keys(struct tree_builder *b, struct instance *in);
void say_value(struct tree_builder *b, struct instance *in, const char *label, const struct phrase *value);
/* Shows a text of a document as a block if it has several lines. Returns false, and does nothing, for other texts and forms. */
bool say_lines(struct tree_builder *b, struct instance *in, const char *label, const struct phrase *text);

/* ---- command.c ---- */

/* Appends where a step works, such as " on node1 as root in /srv". Returns false if the step has none of these keys. */
bool add_place(struct arena *a, struct phrase *p, const struct wording *w);
void say_command(struct tree_builder *b, struct instance *in);
void say_block(struct tree_builder *b, struct instance *in, const char *name, const struct val *text);
/* Describes an input, if the step has it. A known text with several lines becomes a block, like a script. */
void say_text_input(struct tree_builder *b, struct instance *in, const char *name);
/* Whether an earlier row shows the variables of this saying already, for all instances. If not, the row must show them. */
bool environment_is_repeated(struct tree_builder *b, const struct node *n, size_t saying, struct plan_row *row);
/* Returns an earlier row whose whole environment has the same long list of variables as this saying, or NULL. Only the short form
 * refers to such a row. */
const struct plan_row *environment_find_same(struct tree_builder *b, const struct node *n, size_t saying, struct plan_row *row);
/* Call this after the row has got the text of the variables. */
void environment_keep(struct tree_builder *b, const struct val *words);
/* Names the steps to which each environment applies. */
void environments_finish(struct tree_builder *b);

/* ---- conditions.c ---- */

/* Whether the step is a rescue step of the step around it. */
bool node_is_rescue(const struct node *n);
/* Whether the step runs only after a failure, and needs its own heading for this. */
bool is_spare_by_condition(const struct node *n);
/* Returns the conditions of a step as text, or NULL. *ret_is_heading: the text must be a heading, even above a single row. */
const char *describe_conditions(const struct tree_builder *b, const struct node *n, bool *ret_is_heading);
/* Returns the heading of an alternative in a document, which knows the result of no condition. */
const char *describe_turn(struct arena *a, const struct node *first, const struct node *alternative);
/* Returns a text about the values that the run reads again, or NULL. */
const char *describe_reread_values(const struct tree_builder *b, const struct node *n);

/* ---- names.c ---- */

/* Adds the meaning of names to the rows of the node and of the nodes inside it. All rows must have their texts. */
void names_write(struct tree_builder *b, const struct node *n);

/* ---- omitted.c ---- */

/* Notes that a loop does nothing for an item. */
void skips_add(struct tree_builder *b, const struct node *loop, const struct plan_line *item, const char *why);
/* Notes the nodes that --limit has removed from the list of this line. */
void skips_add_omitted(struct tree_builder *b, const struct node *loop, const struct plan_line *l);
/* Sets tree->skips. In the verbose form, also adds the omitted rows and each TEXT_BASIS. */
void omitted_write(struct tree_builder *b, struct node *root);

/* ---- nodes.c ---- */

/* Takes the first line and the lines inside it from the span. Returns the lines inside. */
struct span span_take_line(struct span *s);
/* Returns the root, and fills tree->nodes. */
struct node *nodes_make(struct tree_builder *b);

/* ---- pattern.c ---- */

/* Adds the texts of a node to its row. All rows must have their numbers. */
void pattern_write(struct tree_builder *b, struct node *n, struct plan_row *row);
/* Returns the text of a phrase for one instance of the node. Only comparisons use it. */
const char *phrase_key(const struct tree_builder *b, const struct node *n, const struct phrase *p);
/* Returns "step 3", "one of the steps 3-5", or the ID in quotes if the node has no rows. */
const char *node_reference(struct arena *a, const struct node *n);
/* The same, but with "the steps 3-5". */
const char *node_range(struct arena *a, const struct node *n);
/* Returns the labels as "a, b, c", with quotes if necessary. The short form omits the middle of a long list. */
const struct val *labels_text(const struct tree_builder *b, const char *const *labels, size_t n);

#endif
