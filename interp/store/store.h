/* store.h: the interface of journals. For each run, a journal has an append-only log of records.
 *
 * A record is a JSON text. The store numbers the records of each run (1, 2, …). append works in the background. When append calls `done` with ok, the records
 * are safe on disk. Only then may quorate start the actions that these records announce.
 *
 * The store appends the batches of a run in the order of the calls. Readers see each batch completely or not at all, even if the store must send the batch in
 * several parts. If the connection to the store fails during an append, the store may still have saved the records. In this case, the error message reports
 * this possibility. Read the run to find out whether the store has the records. After a failed append, all later appends through the same struct store fail,
 * too.
 *
 * Only the process that holds a run (see own) may append records to this run. If two processes try to acquire the same run at the same moment, only one process
 * succeeds. With a shared store, the processes may run on different machines. */
#ifndef STORE_STORE_H
#define STORE_STORE_H

#include "base/err.h"
#include "io/loop.h"
#include "store/owner.h"
#include "value/tls.h"
#include "value/val.h"

struct store;

struct store_record {
    int64_t seq;
    const char *json;
    size_t len;
};

struct store_run {
    const char *id;
    const char *summary; /* JSON of the run's first record. A list of runs needs only this record and `last` */
    const char *last;    /* JSON of the run's last record */
    int64_t records;
};

enum run_ends { ENDS_LAST, ENDS_BOTH };

typedef void store_done(void *ud, bool ok, const char *message);

struct store_ops {
    /* Creates the run. If the journal already has a run with this ID, adds an error (code run-exists). */
    bool (*create)(struct store *s, const char *run_id, struct err *err);
    /* Like create, but also marks the plan as used by this run, in one atomic step. If another run has used the plan, adds an error that names the other
     * run (code plan-used). */
    bool (*create_from)(struct store *s, const char *run_id, const char *plan_id, struct err *err);
    /* Finds the run that used a plan. *ret is NULL if the plan is unused. */
    bool (*plan_taken)(struct store *s, const char *plan_id, struct arena *a, const char **ret, struct err *err);
    void (*append)(struct store *s, const char *run_id, const char *const *json, size_t n, store_done *done, void *ud);
    /* Reads all records in order. */
    bool (*read)(struct store *s, const char *run_id, struct arena *a, struct store_record **ret, size_t *ret_n, struct err *err);
    /* Lists the IDs of all runs, the newest first. Most callers need walk.h instead. */
    bool (*runs)(struct store *s, struct arena *a, struct store_run **ret, size_t *ret_n, struct err *err);
    /* Completes these entries of the list. With ENDS_LAST, `summary` stays NULL. */
    bool (*ends)(struct store *s, struct store_run *runs, size_t n, enum run_ends ends, struct arena *a, struct err *err);
    /* Deletes a run that this process holds, completely or not at all, if it still has this many records. Its plan stays used. */
    bool (*remove)(struct store *s, const char *run_id, int64_t records, bool *ret_is_deleted, struct err *err);
    /* Gives the space of deleted runs back. Returns NULL, or a sentence about the reason why it cannot. */
    const char *(*shrink)(struct store *s, struct arena *a);
    /* Acquires the run. The process then holds the run until it calls disown or close, or until it ends. The run need not exist yet. If another process holds
     * the run, adds an error (code run-held). The error names that process, its machine, and the time at which it acquired the run. To resume a run, first call
     * own, then read.
     *
     * If the holder crashes, the kernel releases a file lock immediately (fcntl(2)). A lease in etcd expires about lease_ms after its last renewal. But a
     * process on the same machine detects that the holder has ended, and does not wait for the lease. */
    bool (*own)(struct store *s, const char *run_id, struct err *err);
    void (*disown)(struct store *s, const char *run_id); /* does nothing if this process does not hold the run */
    /* Finds the process that holds a run. *ret is NULL if the run is free. */
    bool (*owner)(struct store *s, const char *run_id, struct arena *a, const struct store_owner **ret, struct err *err);
    /* The next four functions exist only if `excludes` is set. A site_id can also be the ID of a named lock (store_lock_id).
     *
     * Acquires the lock of a site for a run that this process holds. Only one run at a time can hold the lock of a site. Returns false if another run holds the
     * lock, even if its process has died. *ret_by is then the other run. After an error, returns false with an empty *ret_by. If
     * this run had kept the lock, returns true and sets *ret_by to this run. */
    bool (*take_site)(struct store *s, const char *site_id, const char *run_id, struct site_taker *ret_by, struct err *err);
    /* Releases the lock of the site. With broke_off, the journal still names this run, as if the process had died. So only this run can take
     * the lock again. */
    bool (*give_site)(struct store *s, const char *site_id, bool broke_off, struct err *err);
    /* Finds the run that holds the lock of the site. */
    bool (*site_taker)(struct store *s, const char *site_id, struct arena *a, struct site_taker *ret, struct err *err);
    /* Returns the sorted IDs of the locks that have an entry and begin with the prefix. */
    bool (*site_locks)(struct store *s, const char *prefix, struct arena *a, const struct val **ret, struct err *err);
    void (*close)(struct store *s); /* waits until the store has written all records */
};

struct store {
    const struct store_ops *ops;
    const char *url;
    struct loop *loop; /* NULL: the store cannot append records */
    bool excludes;     /* other processes can use the store, and `own` ensures that only one process uses each run */
    /* Several machines can use the store, and `own` also detects their processes. If false, another machine may have a copy of the journal, and may continue
     * the run with this copy. */
    bool shared;
};

struct store_spec {
    const char *url;
    struct mark at;    /* position of the URL, for errors */
    struct loop *loop; /* NULL: the store cannot append records */
    bool read_only;    /* create nothing. If the file does not exist or is empty, opening the store returns true with *ret = NULL */
    /* The next fields are only for stores on the network. */
    struct tls tls;
    const char *username, *password; /* may be NULL */
    int64_t patience_ms;             /* how long quorate retries a failed append. Default: 20 s. For other requests: at most 6 s */
    int64_t lease_ms;                /* how long a run stays held after the last contact with its holder. Default: 30 s */
    /* Receives messages for the user, for example about an etcd member that does not answer. The loop or a function of the store calls `note`. May be NULL. */
    void (*note)(void *ud, const char *text);
    void *note_ud;
};

/* Opens "sqlite:PATH" or "etcd://HOST:PORT[,HOST:PORT…][/PREFIX]". For sqlite, creates a missing file with mode 0600, and missing folders with mode 0700.
 * See store_share for the exception.
 * "sqlite::memory:" also works. For another scheme, the error lists the accepted schemes. */
bool store_open_spec(struct arena *a, const struct store_spec *spec, struct store **ret, struct err *err);
/* Like store_open_spec, with the defaults for all other fields. loop may be NULL for reading. */
bool store_open(struct arena *a, struct loop *loop, const char *url, struct mark at, struct store **ret, struct err *err);
/* Like store_open_spec with read_only. */
bool store_open_read(struct arena *a, const char *url, struct mark at, struct store **ret, struct err *err);
/* Appends records and waits for the result on the store's loop. A failure is an error (code journal). */
bool store_append_wait(struct store *s, const char *run_id, const char *const *json, size_t n, struct err *err);
/* Returns "sqlite:$XDG_STATE_HOME/quorate/journal.db". The default of XDG_STATE_HOME is ~/.local/state. */
const char *store_default_url(struct arena *a);
/* Returns $XDG_STATE_HOME/quorate, or ~/.local/state/quorate. */
const char *store_state_dir(struct arena *a);
/* Creates the missing parent folders of a file. Only this user can read the new folders. Returns 0, or the errno of the first failure. If the caller then gets
 * ENOENT when it creates the file, this first error is the real cause. */
int store_make_folders(struct arena *a, const char *path);
/* Whether the file is in a folder with the setgid bit that its group can write. */
bool store_is_in_team_folder(struct arena *a, const char *path);
/* In such a folder, gives the group the owner's rights to this file or folder. Only changes files of this user. */
void store_share(struct arena *a, const char *path);
/* Whether s is a valid run ID. An ID has at most 100 characters: letters, digits, '.', '_' and '-'. It must not begin with '.' or '-'. So an ID can be the name
 * of a file. */
bool store_is_run_id(const char *s);
/* Returns the ID that stores use for a site. */
const char *store_site_id(struct arena *a, const char *site);
/* Returns the ID of a named lock of a site. name NULL: the lock of the site itself. */
const char *store_lock_id(struct arena *a, const char *site, const char *name);
/* Adds the error run-held. Only for implementations of stores. by: the process that holds the run, or NULL if this process is unknown. */
void store_held(struct store *s, const char *run_id, const struct store_owner *by, struct err *err);

#endif
