/* archive.h: reads an archive (tar, tar.gz, zip) to its end and checks that it is complete. If the archive is encrypted, quorate checks only its first bytes.
 * quorate loads libarchive when it reads the first tar or zip archive. */
#ifndef IO_ARCHIVE_H
#define IO_ARCHIVE_H

#include "base/arena.h"

#include <stdint.h>

struct archive_member {
    const char *name; /* the name that the caller looks for */
    bool seen;        /* the archive has an entry with this name */
    const char *text; /* content of the first entry with this name. NULL if the entry is missing, damaged or longer than 1 MiB */
    size_t len;       /* length of `text` in bytes */
};

struct archive_report {
    bool whole;         /* the archive is complete, and quorate could read all its data. For an encrypted archive: the file begins like an encrypted message */
    const char *why;    /* if whole is false: the reason, for messages */
    const char *format; /* "tar", "tar.gz", "zip", "openpgp" or "unknown" */
    uint64_t bytes, entries; /* size of the file, and number of entries in the archive */
    const char **names; /* names of the first 1000 entries */
    size_t nnames;
};

/* Checks an archive and fills in the n members (n may be 0). Ignores a "./" at the beginning of names. The memory use does not depend on the size of the
 * archive. This function blocks, so do not call it on the thread of the event loop. */
void archive_read(struct arena *a, const char *path, struct archive_member *members, size_t n, struct archive_report *ret);

#define ARCHIVE_LIBRARY_MISSING "quorate cannot load libarchive.so.13: install the package libarchive13"
/* Returns the versions of libarchive and zlib, or NULL if libarchive cannot be loaded. */
const char *archive_library_version(struct arena *a);

#endif
