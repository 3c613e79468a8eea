/* desk.h: functions for all fuzz targets. Each target is a file fuzz_NAME.c with a function LLVMFuzzerTestOneInput. libFuzzer calls this function with random
 * bytes. replay.c calls it with the content of files. A target calls abort() when a check fails. The sanitizers find other errors. */
#ifndef FUZZ_DESK_H
#define FUZZ_DESK_H

#include "session/session.h"

/* The memory, errors and library for one input. Files in the folder $QUORATE_LIBRARY override files of the shipped library. */
struct desk {
    struct arena *arena; /* freed after this input */
    struct err *err;
    struct loader loader; /* loads the shipped files, without a site */
};

/* Call this function first for each input. After 200 inputs, it creates a new Lua state and library, because both keep some memory for each input. */
struct desk desk_open(void);
void desk_close(struct desk *d);
/* Returns a source with a copy of these bytes. */
const struct source *desk_source(const struct desk *d, const char *name, const uint8_t *data, size_t size);
/* Makes this text available as the runbook `name`. */
void desk_runbook(struct desk *d, const char *name, const struct source *text);
/* Aborts unless a rejected input has a printable error, or an accepted input has no error. */
void desk_told(const struct desk *d, bool accepted);
/* Aborts if the check fails. what: the condition, in words. */
void desk_must(bool holds, const char *what);

#endif
