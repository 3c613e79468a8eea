/* sandbox.h: the sandbox for scripts. A sandbox is a Lua state with limits and with the names that scripts can use.
 *
 * Scripts have no os, io, debug, package, load, require, coroutine, pcall, xpcall, getmetatable, setmetatable, collectgarbage, raw access
 * or bytecode. string.rep, string.format and table.concat respect the memory limit. pairs and next return the keys in sorted order, with numbers before
 * strings.
 *
 * Scripts have:
 *   - from Lua: math (without randomseed), string (without dump, pack, packsize and unpack), table, utf8, tostring, tonumber, type, select, pairs,
 *     ipairs, next, error, assert
 *   - json {encode, decode}, yaml {decode}, base64 {encode, decode}, and list{…}, which stays a list when it is empty
 *   - the helpers count take sorted any all quorum odd_at_most keys values map filter find contains copy size is_list
 *   - concat, unique and sum for lists, and trim, lines, split and csv {decode} for texts
 *   - seconds(duration)
 *   - unobserved(reason): returns an unobserved value
 *   - seen(t, key): returns t[key], or nil and the reason if this value could not be observed
 *   - once(part, fn): returns fn(part). quorate can cache the result, so scripts must not change the result
 *
 * A call that reaches a limit ends with an error, which scripts cannot catch. The code of the error names the limit. A sandbox can be used
 * again after a call has reached a limit. */
#ifndef LUA_SANDBOX_SANDBOX_H
#define LUA_SANDBOX_SANDBOX_H

#include "base/arena.h"
#include "base/err.h"
#include "value/val.h"

#include <stdint.h>

struct lua_State;
struct sandbox;

struct sandbox_limits {
    int64_t instructions; /* maximum for one pure call (expression, effect, rule or function). Default: 10,000,000 */
    size_t memory;        /* maximum size of the Lua state in bytes. Models (see model.h) do not count. Default: 256 MiB */
    int64_t ms;           /* maximum processor time of one call. Default: 30,000 */
};

struct sandbox *sandbox_new(const struct sandbox_limits *limits); /* NULL: default limits */
void sandbox_free(struct sandbox *b);
/* Sets the time that findings get as `now`, such as "2026-03-01T12:00:00Z". */
void sandbox_now(struct sandbox *b, const char *now);
struct lua_State *sandbox_lua(struct sandbox *b); /* only for lua/ and task/ */
struct sandbox *sandbox_of(struct lua_State *L);

/* Placeholders for missing values. An unknown value becomes known only during the run. An unobserved value could not be read from the cluster. As a
 * val, a placeholder is a map with the single key "$unknown" or "$unobserved", so that world files and journals can store it. In Lua, a placeholder
 * is an opaque object, which is equal only to placeholders with the same text. An expression that reads a placeholder ends with CALL_UNKNOWN or
 * CALL_UNOBSERVED. */
const struct val *val_unknown(struct arena *a, const char *provider);  /* provider: where the value will come from, such as "steps.join.outputs.node_id" */
const struct val *val_unobserved(struct arena *a, const char *why);    /* why: the reason, such as "node2: connection refused" */
const char *val_unknown_provider(const struct val *v);                 /* NULL if v is not unknown */
const char *val_unobserved_why(const struct val *v);                   /* NULL if v is not unobserved */

/* The result of calling a script. CALL_UNKNOWN and CALL_UNOBSERVED mean that the script read an unknown or unobserved value. This value raised a signal, which
 * ended the script. *sig describes the signal. CALL_ERROR means that the script failed for another reason. err has the error, if possible with the position in
 * the Lua file. The error code is, for example, lua-error, instruction-limit or memory-limit. quorate does not change the message of `error{…}` or
 * `error("…")`. */
enum call_result { CALL_OK, CALL_UNKNOWN, CALL_UNOBSERVED, CALL_ERROR };
struct call_signal {
    const char *text; /* the provider of an unknown value, or the reason why a value was not observed */
};

/* An unknown value makes all later effects slow (expr_edit). Call this before a plan whose state has no unknown value yet. */
void sandbox_forget_unknown(struct sandbox *b);

/* Call sandbox_many_states before you make and keep many models. Call sandbox_few_states afterwards. Between these two calls, the sandbox collects garbage only
 * after the memory in use has at least doubled. Otherwise, the collector would repeatedly scan the same models. */
void sandbox_many_states(struct sandbox *b);
void sandbox_few_states(struct sandbox *b);
bool sandbox_is_foreign(const struct sandbox *b); /* whether the sandbox has loaded a file from outside the binary */
size_t sandbox_used(const struct sandbox *b);     /* the memory in use in bytes, including garbage */
void sandbox_collect(struct sandbox *b);          /* frees the garbage now */
/* The cost of all scripts and states so far, in allocated bytes. An instruction counts as 64 bytes. The result does not depend on the speed of the
 * machine. */
uint64_t sandbox_work(const struct sandbox *b);
/* Runs fn(ud), which may use the sandbox. Returns false if the machine ran out of memory before fn had finished. If sandbox_try returns false, the caller can
 * free the arenas that fn used, and can still use the sandbox. Other heap memory that fn had allocated is never freed. Do not use sandbox_try in a C function
 * that scripts can call. */
bool sandbox_try(struct sandbox *b, void (*fn)(void *ud), void *ud);

/* Call sandbox_arm before each resume of the coroutine of a task. `instructions` is the limit until the coroutine waits or ends. After the resume,
 * sandbox_limit_hit returns the limit that was reached. */
void sandbox_arm(struct sandbox *b, struct lua_State *co, int64_t instructions);
const char *sandbox_limit_hit(struct sandbox *b); /* "instruction-limit", "memory-limit" or NULL */
const char *sandbox_describe_memory_limit(const struct sandbox *b, struct arena *a);

#endif
