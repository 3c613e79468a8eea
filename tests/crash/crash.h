/* crash.h: what the files of the crash matrix share. matrix.c describes the test. */
#ifndef TESTS_CRASH_H
#define TESTS_CRASH_H

#include "store/store.h"
#include "tester/test.h"

/* BEFORE: the appended records are lost. AFTER: they are durable, but the next actions have not begun. TWICE: like AFTER, and the
 * resumed run is killed again a few appends later. BACK: like AFTER, and the run is rolled back instead of resumed. */
enum way { BEFORE, AFTER, TWICE, BACK, ways };

struct witness {
    struct runner runner;
    struct runner *inner;
    struct arena *arena;
    struct map *done; /* path of a step → int *: how often its action has succeeded */
};

/* A journal in memory, with one run. */
struct journal {
    struct store store;
    struct arena *arena;
    struct store_record *records;
    size_t n, capacity;
    size_t appends;
    /* Is called before and after the journal stores the records of an append. Need not return. */
    void (*on_append)(void *ud, const char *const *json, size_t n, bool is_stored);
    void *ud;
};

/* What survives the death of quorate. */
struct scene {
    struct trial *trial;
    struct witness *witness;
    struct journal *journal;
    struct asker *approver; /* answers as the test case says */
    const char *complaint;  /* a question that the operator should not have got, or NULL */
};

/* ---- witness.c ---- */

struct witness *witness_new(const struct trial *x);
int *witness_count(struct witness *w, const char *path);
/* Returns {part: value}. */
const struct val *witness_state(const struct trial *x, struct arena *a, const struct witness *w);

/* ---- journal.c ---- */

struct journal *memory_journal_new(struct arena *a, struct loop *loop);
/* Returns the exit status in the last record, or -1 if the run has no end. */
int memory_journal_status(const struct journal *j);

/* ---- operator.c ---- */

/* From now on, the screens go to a file of this process. read_screens returns their end. */
void hide_screens(void);
const char *read_screens(struct arena *a);
struct asker *operator_asker(struct scene *s);
/* These run the code of `quorate resume` and `quorate undo` as a new process would, and return the status of the run. */
int operator_resume(struct scene *s);
int operator_undo(struct scene *s);

#endif
