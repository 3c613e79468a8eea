/* spool.h: keeps records on this machine while quorate cannot write to the journal.
 *
 * The file of a run is $XDG_STATE_HOME/quorate/spool/RUN.jsonl, with mode 0600. spool_write syncs this file before it returns. Each line is
 * {"seq":N,"record":…}, where N is the number that the record would have in the journal. Readers ignore an incomplete last line. */
#ifndef STORE_SPOOL_H
#define STORE_SPOOL_H

#include "store/store.h"

/* Writes n records to the spool file. The first record has the number after_seq + 1. The next call must continue with the next record. Returns the number of
 * written records. If this number is less than n, the last records are missing, and err has the reason. */
size_t spool_write(const char *run_id, int64_t after_seq, const char *const *json, size_t n, struct err *err);
/* Compares the spool file with the n `records` of the journal. *ret gets the spooled records that are missing in the journal, and *ret_n gets their number.
 * Adds an error (code spool-conflict) if the journal has lost records or has different records. Also adds this error if the journal continues after the last
 * spooled record. */
bool spool_missing(const struct store *s, const char *run_id, struct arena *a, const struct store_record *records, size_t n, const char *const **ret,
                   size_t *ret_n, struct err *err);
/* Appends the missing records from the spool file to the journal, and removes the file. *ret_n is the number of appended records. After an error, the file
 * stays. The caller should hold the run. */
bool spool_reconcile(struct store *s, const char *run_id, size_t *ret_n, struct err *err);
/* Returns the path of the run's file, for messages. The file may not exist. */
const char *spool_path(struct arena *a, const char *run_id);

#endif
