/* model_priv.h: the structure of a model. Only for lua/. */
#ifndef LUA_MODEL_MODEL_PRIV_H
#define LUA_MODEL_MODEL_PRIV_H

#include "base/table.h"
#include "lua/sandbox/sandbox_priv.h"

struct model {
    struct sandbox *sandbox;
    int ref;      /* registry reference of the table. 0: a branch to which no effect was applied yet */
    size_t bytes; /* size of the table when it was copied. These bytes do not count towards the memory limit of scripts */
    bool plain;   /* the model was hashed and has no unknown or unobserved values and no secrets, so functions can read it without a view */
    const struct model *from;           /* for a branch: the model from which the branch was made */
    struct walk_known known;            /* see model_keep */
    struct walk_hash hash;
    bool fresh;   /* `hash` was computed during the last change, so the next model_hash can return it */
};

/* Runs a function that builds quorate's own structures. The limits of scripts do not apply to this function. If memory runs out, calls mem_none. Any other
 * error is a bug in quorate and ends the process. */
void model_trusted(struct sandbox *b, lua_CFunction fn, void *ud);

/* Returns a copy of `from` in which `part` has the value on top of the stack. Returns NULL if the value is not a table. */
struct model *model_take(lua_State *L, const struct model *from, const char *part);
/* Like model_take, but changes m itself. Returns false if the value is not a table. */
bool model_replace(lua_State *L, struct model *m, const char *part);
/* Pops a draft of m's table, and makes its changes in m. Raises an error, and changes nothing, if the draft contains anything
 * except data. */
void model_commit(lua_State *L, struct model *m);

#endif
