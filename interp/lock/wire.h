/* wire.h: how the lock's algorithm reaches the marker on a node. docker/volume_wire.h and shell_wire.h implement it. */
#ifndef LOCK_WIRE_H
#define LOCK_WIRE_H

#include "lock/rules.h"

/* The longest time, in ms, for which a wire waits for a removal. The takeover of a resumed run relies on it. */
enum { lock_remove_ms = 3000 };

enum lock_request {
    LOCK_READ,
    LOCK_CREATE, /* one atomic operation: if a marker exists, it stays, and the reply has its holder */
    LOCK_REMOVE, /* must not be repeated by the wire */
};

/* The strings are valid only during the callback. */
struct lock_reply {
    const char *why;                  /* NULL if the reply shows whether the marker exists. Otherwise the reason */
    const struct lock_holder *holder; /* without `why`: the holder of the marker, or NULL if the node has no marker */
    bool is_unreached;                /* with `why`: the node has not answered, so another name of it may work */
    bool may_have_acted;              /* with `why`: the node may have carried out the request, or may still do so */
    int64_t asked;                    /* when the wire sent the request that led to this reply, see loop_now */
};

struct lock_call {
    const char *node;
    enum lock_request request;
    const struct lock_holder *holder; /* the labels to create, or the holder to remove. NULL with LOCK_READ */
    bool is_first;                    /* a first look, which need not wait for a node that is known to be unreachable */
    bool expects_marker;              /* the node had a marker at its last answer */
    void (*done)(void *ud, const struct lock_reply *r);
    void *ud;
};

struct lock_wire {
    /* The loop calls `done` once for each call, but never during `call`. The wire keeps only `node`, `done` and `ud`. */
    void (*call)(struct lock_wire *w, const struct lock_call *call);
    const char *noun;    /* the word for a node in messages */
    const char *removal; /* the advice for a marker without quorate's labels */
    bool has_files;      /* the nodes can also keep the files of memory_file.h */
};

#endif
