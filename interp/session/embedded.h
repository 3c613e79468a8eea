/* embedded.h: declares the table of the files that are embedded in the binary. The table has the library, and the runbooks with their tests and world files.
 * The table also has the runbooks of earlier releases, and the examples of `quorate doc` and `quorate new`. embed.awk writes the table when the program is
 * built. */
#ifndef SESSION_EMBEDDED_H
#define SESSION_EMBEDDED_H

#include "value/files.h"

/* The files, sorted by name in byte order. Names are paths such as "stdlib/db/leave.lua". The last name is NULL. The byte at `end` is
 * 0, so each text is also a C string. */
extern const struct embedded_file embedded_files[];

#endif
