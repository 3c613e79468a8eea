/* review_priv.h: the parts of a review. Only the files of this folder use this header. */
#ifndef PLAN_REVIEW_REVIEW_PRIV_H
#define PLAN_REVIEW_REVIEW_PRIV_H

#include "base/map.h"
#include "plan/review/review.h"

struct review {
    struct arena *arena;
    struct loader *ld;
    const struct val *site;
    struct err *err;
    struct map *visited; /* the paths of runbooks */
    bool is_for_plan;
};

/* ---- review.c ---- */

/* Whether the step itself loses data or takes a member away. */
bool step_is_destructive(const struct step *st);

/* ---- samples.c ---- */

/* Stands for a text that only a run knows. It is not a relative path. */
#define SAMPLE_TEXT "/sample"
/* Returns a scope in which the inputs have their defaults, or else any value of their type. */
struct scope sample_scope(const struct review *r, const struct runbook *rb);
/* Adds the variables, and the first item of each loop, from the runbook down to st. st can be NULL. */
void sample_enter(const struct review *r, struct scope *scope, const struct runbook *rb, const struct step *st);
/* Returns NULL if the value cannot be computed. t can be NULL. */
const struct val *sample_value(const struct review *r, const struct scope *scope, const struct tmpl *t);

/* ---- pipes.c ---- */

/* A pipe that succeeds although one of its programs has failed. */
struct hiding_pipe {
    const char *program; /* NULL: there is no such pipe */
    struct mark mark;
    const char *output;  /* what the pipe then prints, if it only filters a text for the step's stdout. Otherwise NULL */
    bool is_last;        /* no command follows it */
};
/* Returns the first such pipe of a command or a script. is_answer: with `output`, or else without. */
struct hiding_pipe pipe_find(struct arena *a, const struct step *st, bool is_answer);
void pipe_hint(struct err *err, struct diag *d, const struct step *st);
/* Returns the position of the first `cd DIR && …` whose failure does not stop the next command, or mark_none. */
struct mark script_find_unchecked_cd(struct arena *a, const struct step *st);
/* words: separated by spaces. */
bool word_is_among(const char *word, const char *words);

/* ---- folders.c ---- */

/* Follows the words and operators of a script. The pointers are places in its text, or NULL. */
struct folder_watch {
    const char *found;
    const char *last_cd; /* the present command, if it is cd */
    const char *cd;      /* a `cd DIR && …` that has no next command yet */
    int depth, cd_depth; /* the number of open blocks, now and at `cd` */
    uint64_t functions;  /* bit N: the open block at depth N is the body of a function */
    bool is_list_over, is_condition, follows_parentheses;
};
/* For each word up to the name of a command, including keywords. */
void folder_watch_word(struct folder_watch *w, const char *word, const char *at);
/* For each operator apart from a pipe. ends_command: a command stands before it on its line. */
void folder_watch_operator(struct folder_watch *w, const char *at, bool ends_command);

/* ---- guards.c, secrets.c, site.c, sleeps.c ---- */

void review_secret(const struct review *r, const struct step *st);
void review_guards(const struct review *r, const struct runbook *rb);
void review_sleep_before_loss(const struct review *r, const struct runbook *rb);
void review_sleep_with_lock(const struct review *r, const struct runbook *rb);
void review_site(const struct review *r, const struct runbook *const *runbooks, size_t n);

#endif
