/* family.h: the system that a family of the library describes in FAMILY/family.lua. `quorate doc family` lists the keys.
 *
 * The part of the state with the name of the family is a layer. quorate suggests repairs from the lowest layer to the highest. */
#ifndef LUA_LIBRARY_FAMILY_H
#define LUA_LIBRARY_FAMILY_H

#include "base/map.h"
#include "lua/library/library.h"

/* Returns the declaration of a family. Returns NULL if the family has none, or if it has errors. A site cannot replace the
 * declaration of a shipped family, because the declaration decides which hooks get the secrets of the family. err can be NULL. */
const struct def *family_get(struct library *lib, const char *name, struct err *err);
/* Stores all declarations without errors in *ret, from the lowest layer to the highest, and returns their number. */
size_t family_all(struct library *lib, const struct def *const **ret, struct err *err);
/* Returns the declaration of the layer below this one, or NULL. */
const struct def *family_below(struct library *lib, const struct def *family);
/* Returns the lowest layer below this one, or the family itself. */
const struct def *family_lowest(struct library *lib, const struct def *family);
/* Whether `name` is this family or a layer above it. */
bool family_is_below_or_same(struct library *lib, const struct def *family, const char *name);
/* Whether the family has a key in the site file. */
bool family_has_settings(const struct def *family);
/* Whether a hook may read the secrets in the family's settings. url: the setting `url`, or NULL. asked, granted: the permissions
 * of the hook in the runbook and in the site. */
bool family_shows_secrets(struct arena *a, const struct def *family, const char *url, const struct def *hook,
                          const struct val *asked, const struct val *granted);

/* Whether the name is a cluster, or a family with a title. */
bool layer_exists(struct library *lib, const char *name);
/* Puts a cluster after the families, and after the clusters of earlier calls. needs: a list of layers, or NULL. */
void layer_place(struct library *lib, const char *cluster, const struct val *needs);
/* Adds each layer that this one depends on, also indirectly, as a key. */
void layer_add_needs(struct library *lib, const char *layer, struct map *to);
/* Compares two layers as strcmp does. Layers with a title come first, each after the layers that it needs. Other layers follow
 * by name. NULL is last. */
int layer_cmp(struct library *lib, const char *a, const char *b);
/* Returns the name of a layer for people. */
const char *layer_name(struct library *lib, const char *layer);
/* Returns the word for a voting member of a layer. */
const char *layer_member(struct library *lib, const char *layer);

#endif
