/* engine_lock_priv.h: declarations that engine_lock.c and engine_lock_ask.c share. engine_lock_ask.c sends the requests, and
 * engine_lock.c decides. */
#ifndef DOCKER_ENGINE_LOCK_PRIV_H
#define DOCKER_ENGINE_LOCK_PRIV_H

#include "docker/engine_lock.h"

/* The operations on the volume of one engine. OP_LOOK: find out which run has the volume. OP_WATCH: like OP_LOOK, but the last answer stays valid if the engine
 * does not answer. OP_CREATE: create the volume. OP_EXTEND: create the volume while quorate watches the lock. OP_REMOVE: remove the volume. */
enum op { OP_LOOK, OP_CREATE, OP_CLEAR /* check the volume, then remove it if may_remove allows this */, OP_REMOVE, OP_WATCH, OP_EXTEND };

enum request { REQUEST_LIST, REQUEST_INSPECT, REQUEST_CREATE, REQUEST_REMOVE };

struct site_engine {
    struct engine_lock *k;
    size_t at;          /* index of this node in `nodes` and `answers` */
    size_t via;         /* index of the node name that quorate uses for requests. This is `at`, or another name of the same engine */
    struct site_engine *same; /* the same engine under another node name, or NULL. If this field is set, quorate sends requests only to `same` */
    enum op op;
    enum request request;
    bool second;        /* the first request of this operation did not show whether the volume exists, and quorate has sent a second request */
    bool hangs;         /* the last request was REQUEST_INSPECT, and the engine did not answer in time */
    int64_t asked;      /* time of the request, in milliseconds on the monotonic clock */
    int looks;          /* how often the engine answered too slowly for a safe removal of the volume */
    bool busy;          /* a request is running */
    bool round;         /* this request belongs to a round (see engine_lock_round_begin) */
    bool ours;          /* the engine's last answer showed the volume of this run */
    bool maybe;         /* the request to create the volume was sent, but its result is unknown */
    bool removed;       /* the request to remove the volume was sent. Never send it twice: the second request could remove the lock of another run */
    bool clear;         /* remove the volume after the running request has ended */
    bool before;        /* the engine had an earlier lock of this run */
    bool again;         /* the running request is too old, so quorate repeats it after the engine has answered */
    /* quorate also removes the volume of this holder. The holder is an earlier lock of this run, or the lock that `unlock` removes. Unused if theirs.run is
     * NULL */
    struct lock_holder theirs;
};

struct waiting_act {
    struct waiting_act *next;
    engine_lock_fn *go;
    void *ud;
};

struct engine_lock {
    struct arena *arena;
    struct engine_lock_spec spec;
    struct lock_holder who;
    size_t n;
    struct site_engine *engines;
    struct lock_answer *answers, *refused_for; /* refused_for: the answers that led to LOCK_REFUSED, or NULL */
    bool *had;           /* for each engine: whether it has had the volume of this run. See lock_lost */
    size_t pending;      /* number of engines that the round waits for */
    void (*next)(struct engine_lock *k);
    engine_lock_fn *done;
    void *ud;
    enum lock_verdict verdict;
    int tries;           /* number of LOCK_WAIT verdicts */
    /* stopped: engine_lock_stop was called. took_over: settle_ms must pass before the next decision. minority: the run continues with LOCK_MINORITY, and has
     * not reached a majority yet. kept: engine_lock_keep was called. resumed: the run has begun to replace its earlier lock. used: see
     * engine_lock_untouched */
    bool stopped, took_over, watching, minority, kept, resumed, used;
    bool replaces; /* a resumed run is replacing its earlier lock. On each engine, the run removes the old volume and immediately creates a new volume */
    bool gives_back; /* quorate is releasing the lock. It also removes earlier volumes of this run from engines that have become reachable again */
    int64_t looked_mono, looked_wall; /* when quorate last began to check the lock on the engines: time on the monotonic clock, and on the wall clock */
    struct waiting_act *waiting;    /* changes that wait until quorate has checked the engines again */
    uint64_t timer;
    const char *lost;
    void (*told)(void *ud, const char *why);
    void *told_ud;
};

/* ---- engine_lock_ask.c ---- */

/* Starts an operation on an engine that is not busy. The operation sends any further requests automatically. */
void engine_lock_ask(struct site_engine *e, enum op op);
/* A round is an operation on several engines. The round calls `next` when the operation has ended on each engine, with or without an answer. First call
 * engine_lock_round_begin. Then call engine_lock_round_ask or engine_lock_round_clear for each engine. Finally, call
 * engine_lock_round_one_over once. */
void engine_lock_round_begin(struct engine_lock *k, void (*next)(struct engine_lock *k));
void engine_lock_round_ask(struct site_engine *e, enum op op);
void engine_lock_round_clear(struct site_engine *e); /* can also be called while the engine is busy */
void engine_lock_round_one_over(struct engine_lock *k);

/* ---- engine_lock.c ---- */

/* Called at the end of an operation outside of a round, with or without an answer. */
void engine_lock_watched(struct site_engine *e);

#endif
