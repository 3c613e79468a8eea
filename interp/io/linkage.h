/* linkage.h: the differences between the normal program and the portable build. The normal program loads some libraries at their first use. The
 * portable build is one static file that contains them. For the portable build, `make` recompiles each file that includes this header, and defines
 * QUORATE_PORTABLE. */
#ifndef IO_LINKAGE_H
#define IO_LINKAGE_H

/* Tries the shared libraries in `files` in order. Returns the handle of the first library that loads, or NULL. The list ends with NULL. Always succeeds in the
 * portable build. */
void *linkage_open(const char *const *files);

/* Returns a pointer to a function of the library, or NULL. */
#ifdef QUORATE_PORTABLE
#define LINKAGE_FUNCTION(handle, name) (&(name))
#else
#include <dlfcn.h>
#define LINKAGE_FUNCTION(handle, name) ((typeof(&(name)))dlsym(handle, #name))
#endif

/* The CA certificates of this machine. NULL: use the default of libcurl. */
struct ca_paths {
    const char *file, *folder;
};
struct ca_paths linkage_find_ca(void);

extern const char linkage_name[]; /* "static" or "dynamic" */

#endif
