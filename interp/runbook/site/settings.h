/* settings.h: the keys of a site file that the families of the library declare (lua/library/family.h). */
#ifndef RUNBOOK_SITE_SETTINGS_H
#define RUNBOOK_SITE_SETTINGS_H

#include "lua/library/family.h"

struct site_secret {
    const char *key;
    const char **from; /* the sources (input_sources), ended by NULL. Paths in the sources are relative to the site's folder */
};

/* The values under `FAMILY:` in the site file. */
struct site_settings {
    const struct def *family;
    const struct val *values;  /* for expressions and tasks. Has neither secrets nor TLS settings */
    const struct val *tls;     /* for tasks: {ca, cert, key, insecure}. NULL if the family has no TLS settings */
    const struct site_secret *secrets; /* ends with an entry without a key */
};

/* Returns `fields`, followed by a field for each family with settings. A family cannot take a key of `fields`. */
const struct field *settings_fields(struct arena *a, struct library *lib, const struct field *fields);
/* Masks each secret that the site file has in place of its source, because an error message would quote the line. lib can be
 * NULL: the function then masks only the keys `password`. */
void settings_mask_literals(struct library *lib, const struct val *doc);
/* Reads the settings of all families from a site file that fits settings_fields. Relative paths begin at `dir`. The result ends
 * with an entry without a family. */
const struct site_settings *settings_read(struct arena *a, struct library *lib, const struct field *fields, const struct val *doc,
                                          const char *dir, struct err *err);
/* Returns the valid sources in `{ from: … }`, ended by NULL, and reports the others. */
const char **settings_sources(struct arena *a, const struct val *secret, struct err *err);
/* Stores the names that expressions can read below site.FAMILY in *ret, and returns their number. */
size_t settings_visible_names(struct arena *a, const struct def *family, const char *const **ret);

extern const struct field secret_fields[];

#endif
