/* library_priv.h: private declarations of the library. This header is only for lua/ and for unit tests. */
#ifndef LUA_LIBRARY_LIBRARY_PRIV_H
#define LUA_LIBRARY_LIBRARY_PRIV_H

#include "lua/sandbox/sandbox_priv.h"

#include "base/map.h"
#include "base/sha256.h"

enum load_state { LOAD_NEW, LOAD_RUNNING, LOAD_READY, LOAD_BROKEN };

struct module { /* a file with many definitions, such as stdlib/db/functions.lua */
    const char *file;
    const struct source *src;
    enum load_state state;
    int ref;         /* registry reference of the table that the file returned */
    struct err *why; /* the errors, if the file cannot be loaded */
};

struct entry { /* a definition, which may not be loaded yet */
    const char *name, *family, *file; /* "db.leave", "db", "stdlib/db/actions/leave.lua" */
    bool own;                         /* from a file of the site */
    struct entry *shipped;            /* if `own` is set: the shipped definition with the same name, or NULL */
    int kind;                         /* enum def_kind, or -1 if the kind is not known from the path of the file or from the module */
    struct module *module;            /* NULL: the file has only this definition */
    const char *member;               /* name of the definition in the module, such as "leave" */
    size_t at, len;                   /* position of the text of the definition in the module */
    enum load_state state;
    struct def *def;
    struct err *why;          /* errors and warnings from loading. quorate repeats them wherever the definition is used */
    const struct err *warned; /* the last struct err to which the warnings were added */
};

/* The kind of file that looks up a name. The site and quorate can both have a definition with this name. Files of the site then get the site's definition, and
 * shipped files get the shipped definition. */
enum reader { READER_SITE, READER_SHIPPED, READERS };

struct helpers { /* FAMILY/lib.lua, FAMILY/lib/NAME.lua or FAMILY/lib/NAME.sh */
    const char *family, *file; /* file NULL: there is no such file */
    bool loading;
    int ref; /* registry reference of the table that the file returned. 0: not loaded */
};

struct family {
    const char *name;
    bool shipped; /* at least one file of the family is part of quorate */
    bool is_searched;
    struct entry *declaration; /* if is_searched: family.lua, or NULL */
    const char **names;
    size_t n, cap;
};

struct system_cluster {
    const char *cluster, *system, *alias; /* see library_add_system */
    struct map *rules;                    /* name → the copy of the rule for this cluster */
};

struct library {
    struct arena *arena;
    struct sandbox *sandbox;
    const struct files *files;
    bool listed;
    struct map *entries, *families; /* entries: name → struct entry, also for old names. families: name → struct family */
    struct map *helpers; /* FAMILY or FAMILY/NAME → struct helpers[READERS] */
    struct map *copies;  /* the name of a copy → its template */
    struct map *systems; /* the name of a cluster → struct system_cluster */
    const struct def *running_rule; /* a rule with `alias` while it runs, or NULL */
    struct map *placed;  /* cluster → struct place (family.c), or NULL */
    struct map *lists;   /* the results of library_of_kind and library_rules_for; or NULL */
    const char **names;
    size_t nnames;
    struct map *loaded;   /* file → struct source */
    struct map *digests;  /* file → the digest of its entry in `loaded` */
    int shipped_env;      /* registry reference of the environment for expressions in shipped runbooks. 0: not created yet */
};

/* list.c: finds all definitions without running Lua. */
void library_list(struct library *lib); /* only the first call has an effect */
struct entry *library_entry(const struct library *lib, const char *name, enum reader reader); /* NULL if this reader cannot use a definition with this name */
struct helpers *library_helpers_for(const struct library *lib, const char *name, enum reader reader); /* or NULL */
struct family *library_family(const struct library *lib, const char *name);

/* library.c: returns READER_SHIPPED if the position is in a shipped file */
enum reader reader_at(const struct library *lib, struct mark at);
/* Whether the definition can have this kind. Reads the text of the file, but does not run it. */
bool entry_can_be(struct library *lib, const struct entry *e, enum def_kind kind, struct err *err);

/* load.c */
const struct def *entry_load(struct library *lib, lua_State *L, struct entry *e, struct err *err);
void tell_again(const struct err *why, struct err *err);
const struct def *entry_find(struct library *lib, lua_State *L, struct entry *e); /* raises a Lua error if the definition cannot be loaded */
/* Pushes a read-only view of the helpers FAMILY or FAMILY/NAME, or the text of the script FAMILY/NAME.sh.
 * Returns false if they do not exist. Can raise a Lua error. */
bool library_push_lib(struct library *lib, lua_State *L, const char *name, enum reader reader);

/* env.c: pushes the environment of a library file of this family. */
void env_push(lua_State *L, const char *family, enum reader reader);

/* scope.c */
void scope_open(struct sandbox *b, lua_State *L);
/* Returns false if the scope of the running expression does not have the name. Can raise a Lua error. */
bool scope_push_name(lua_State *L, const char *name);

/* decl.c: the keys that a definition can have. */
const char *def_kind_article(enum def_kind k); /* "a" or "an" */
const char *def_fn_key(enum def_fn fn);
bool def_fn_allowed(enum def_kind kind, enum def_fn fn);
/* Checks the keys of a definition. decl has a string in place of each function. Errors refer to positions in src. */
bool decl_check(struct arena *a, enum def_kind kind, const struct val *decl, const struct source *src, struct err *err);

/* ---- compiled.c ---- */

/* Like luaL_loadbuffer. */
int compiled_load(lua_State *L, const struct source *src, const char *name, bool is_embedded);

#endif
