/* queue.h: appends batches of records to a journal. The thread of the loop adds the batches, and another thread writes them. The thread of the loop then
 * reports the results. The order of the batches never changes. */
#ifndef STORE_QUEUE_H
#define STORE_QUEUE_H

#include "store/store.h"

struct batch {
    struct batch *next;
    char *run_id;
    char **texts;
    size_t n;
    store_done *done;
    void *ud;
};

struct queue {
    struct loop *loop;
    /* Runs on another thread. Writes b and all later batches in the list. Writes each batch completely or not at all. On failure, calls queue_break. */
    void (*write)(void *ud, const struct batch *b);
    void (*written)(void *ud); /* called on the loop, before the callbacks of the batches. May be NULL */
    void *ud;
    bool together; /* true: `write` gets all waiting batches. false: `write` gets one batch at a time */
    /* the next fields are private */
    bool broken;   /* a write has failed. quorate does not write later batches, because the journal would have a gap */
    char message[1024];
    struct batch *waiting, **waiting_end, *under_way;
};

/* Adds a batch. Each store calls this function from its `append`. Copies the texts. */
void queue_add(struct queue *q, const char *run_id, const char *const *json, size_t n, store_done *done, void *ud);
/* Call this function when a write has failed. All unfinished and later batches fail with this message, which must be a complete text for the user. */
void queue_break(struct queue *q, const char *message);
/* Waits until all batches are written. */
void queue_close(struct queue *q);

#endif
