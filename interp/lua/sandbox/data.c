#include "lua/sandbox/sandbox_priv.h"

#include "lua/lval.h"
#include "value/json.h"
#include "value/suggest.h"
#include "value/yaml.h"

#include <string.h>

/* The libraries json, yaml and base64 for scripts, `suggest`, and the helper functions that are written in Lua. */

static int f_json_decode(lua_State *L) {
    size_t len;
    opaque_raise(L, 1);
    const char *s = luaL_checklstring(L, 1, &len);
    sandbox_charge(L, len, 0); /* charges one instruction per byte, because a value can be as short as two bytes */
    struct scratch *x = scratch_push(L);
    const struct val *v = NULL;
    if (!json_parse(x->arena, "json.decode", s, len, &v, x->err))
        return luaL_error(L, "json.decode: %s", /* the parser's message quotes the text */
                          sandbox_of(L)->reads_secrets ? "the text is not JSON" : x->err->first->message);
    lval_push(L, v);
    scratch_done(x);
    return 1;
}

/* Pushes the value, or else the reason. */
static bool push_yaml(lua_State *L, bool is_stream) {
    size_t len;
    opaque_raise(L, 1);
    const char *s = luaL_checklstring(L, 1, &len);
    sandbox_charge(L, len, 0);
    struct scratch *x = scratch_push(L);
    struct yaml_limits limits = yaml_default_limits;
    const struct val *v = NULL;
    limits.is_data = true;
    limits.is_stream = is_stream;
    if (!yaml_parse(x->arena, source_new(x->arena, "the text", s, len), &limits, &v, x->err)) {
        const struct diag *d = x->err->first;
        while (d->severity != SEV_ERROR)
            d = d->next;
        const char *why = sandbox_of(L)->reads_secrets ? "the text is not YAML" : d->message;
        const char *place = d->mark.line ? lua_pushfstring(L, "line %d: ", (int)d->mark.line) : "";
        lua_pushfstring(L, "%s%s", place, why);
        scratch_done(x);
        return false;
    }
    lval_push(L, v);
    scratch_done(x);
    return true;
}

static int f_yaml_decode(lua_State *L) {
    if (!push_yaml(L, false))
        return luaL_error(L, "yaml.decode: %s", lua_tostring(L, -1));
    return 1;
}

static int f_yaml_decode_all(lua_State *L) {
    if (push_yaml(L, true))
        return 1;
    lua_pushnil(L);
    lua_insert(L, -2);
    return 2;
}

/* Raises the signal of the first unknown or unobserved value in v. */
static void raise_missing(lua_State *L, const struct val *v) {
    if (val_unknown_provider(v) || val_unobserved_why(v)) {
        lval_push(L, v);
        opaque_raise(L, -1);
    }
    for (size_t i = 0; i < val_len(v); i++)
        raise_missing(L, v->kind == VAL_MAP ? v->map.pairs[i].val : v->list.items[i]);
}

static bool has_option(lua_State *L, const char *name) {
    if (!lua_istable(L, 2)) /* map(list, json.encode) passes a key */
        return false;
    lua_getfield(L, 2, name);
    return lua_toboolean(L, -1);
}

/* json.encode(value[, {indent, secrets}]). Secrets are masked by default, because the text can be a message for other people. */
static int f_json_encode(lua_State *L) {
    luaL_checkany(L, 1);
    lua_settop(L, 2);
    const unsigned flags = (has_option(L, "indent") ? JSON_INDENT : 0) | (has_option(L, "secrets") ? JSON_SHOW_SECRETS : 0);
    lua_settop(L, 1);
    struct scratch *x = scratch_push(L);
    const struct val *v = NULL;
    opaque_raise(L, 1);
    if (!lval_to(L, 1, x->arena, "the value", &v, x->err))
        return luaL_error(L, "json.encode: %s", x->err->first->message);
    raise_missing(L, v);
    if (json_unfit(v))
        return luaL_error(L, "json.encode: the value %s", json_unfit(v));
    json_print(v, flags | JSON_SORTED | JSON_WIDE, &x->buf);
    if (x->buf.over)
        return luaL_error(L, "json.encode: the result is larger than 64 MiB");
    sandbox_charge(L, x->buf.len, 0);
    if (flags & JSON_SHOW_SECRETS && val_has_secret(v)) {
        secret_push(L, &(struct val){.kind = VAL_STRING, .string = {.s = x->buf.data, .len = x->buf.len}});
        explicit_bzero(x->buf.data, x->buf.len);
    } else {
        lua_pushlstring(L, x->buf.data, x->buf.len);
    }
    scratch_done(x);
    return 1;
}

static const char digits64[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

static int f_base64_encode(lua_State *L) {
    size_t len;
    const unsigned char *s = (const unsigned char *)luaL_checklstring(L, 1, &len);
    luaL_Buffer b;
    luaL_buffinit(L, &b);
    for (size_t i = 0; i < len; i += 3) {
        size_t n = len - i < 3 ? len - i : 3;
        unsigned w = (unsigned)s[i] << 16 | (n > 1 ? (unsigned)s[i + 1] << 8 : 0) | (n > 2 ? s[i + 2] : 0);
        for (size_t k = 0; k < 4; k++)
            luaL_addchar(&b, k <= n ? digits64[w >> (18 - 6 * k) & 63] : '=');
    }
    luaL_pushresult(&b);
    return 1;
}

/* Accepts the standard alphabet and the URL-safe alphabet (RFC 4648). Padding is optional, and spaces and line breaks are ignored. */
static int f_base64_decode(lua_State *L) {
    size_t len;
    const char *s = luaL_checklstring(L, 1, &len);
    unsigned w = 0, bits = 0;
    sandbox_charge(L, 0, len); /* spaces and line breaks produce no output, so the allocator does not charge for them */
    luaL_Buffer b;
    luaL_buffinit(L, &b);
    for (size_t i = 0; i < len; i++) {
        char c = s[i] == '-' ? '+' : s[i] == '_' ? '/' : s[i];
        const char *d = c ? strchr(digits64, c) : NULL;
        if (d) {
            w = (w << 6 | (unsigned)(d - digits64)) & 0xffff;
            bits += 6;
            if (bits >= 8) {
                bits -= 8;
                luaL_addchar(&b, (char)(w >> bits & 0xff));
            }
        } else if (c != '=' && c != '\n' && c != '\r' && c != ' ')
            return luaL_error(L, "base64.decode: byte %d is not a base64 character", (int)i + 1);
    }
    luaL_pushresult(&b);
    return 1;
}

/* suggest(fix) or suggest(verb, argument, flag) */
static int f_suggest(lua_State *L) {
    luaL_checkany(L, 1);
    lua_settop(L, 3);
    const char *verb = lua_type(L, 1) == LUA_TSTRING ? lua_tostring(L, 1) : NULL;
    const char *argument = luaL_optstring(L, 2, NULL), *flag = luaL_optstring(L, 3, NULL);
    if (verb && (!*verb || verb[strspn(verb, "abcdefghijklmnopqrstuvwxyz")]))
        return luaL_error(L, "suggest: the first argument must be a table, or one word such as \"diagnose\"");
    struct scratch *x = scratch_push(L);
    const struct val *fix = NULL;
    opaque_raise(L, 1);
    if (!verb && !lval_to(L, 1, x->arena, "the fix", &fix, x->err))
        return luaL_error(L, "suggest: %s", x->err->first->message);
    if (!verb && !fix_is_valid(fix))
        return luaL_error(L, "suggest: %s", fix_form);
    const char *command = verb ? suggest(x->arena, verb, argument, flag) : fix_command(x->arena, fix);
    sandbox_charge(L, strlen(command), 0);
    lua_pushstring(L, command);
    scratch_done(x);
    return 1;
}

void sandbox_open_data(lua_State *L, int globals) {
    static const luaL_Reg json[] = {{"encode", f_json_encode}, {"decode", f_json_decode}, {0}};
    static const luaL_Reg yaml[] = {{"decode", f_yaml_decode}, {"decode_all", f_yaml_decode_all}, {0}};
    static const luaL_Reg base64[] = {{"encode", f_base64_encode}, {"decode", f_base64_decode}, {0}};
    luaL_newlib(L, json);
    lua_setfield(L, globals, "json");
    luaL_newlib(L, yaml);
    lua_setfield(L, globals, "yaml");
    luaL_newlib(L, base64);
    lua_setfield(L, globals, "base64");
    lua_pushcfunction(L, f_suggest);
    lua_setfield(L, globals, "suggest");
}

/* Helper functions for scripts, written in Lua. This text runs once, with the table of globals as its environment. map and filter return a list for a
 * list, and a map for a map. All helpers read keys in sorted order. */
const char sandbox_prelude[] =
    "local pairs, ipairs, type, size, is_list, list, error = pairs, ipairs, type, size, is_list, list, error\n"
    "local sort_by, has_originals, append = ...\n"
    "local function test(fn, v, k)\n"
    "  if fn == nil then return v end\n"
    "  if type(fn) == 'string' then return v[fn] end\n"
    "  return fn(v, k)\n"
    "end\n"
    "function count(t, fn)\n"
    "  if t == nil then error('count: expected a list or a map, got nil', 2) end\n"
    "  if fn == nil then return size(t) end\n"
    "  local n = 0\n"
    "  for k, v in pairs(t) do if test(fn, v, k) then n = n + 1 end end\n"
    "  return n\n"
    "end\n"
    "function take(t, n)\n"
    "  local r, exact = list{}, has_originals(t)\n"
    "  for i, v in ipairs(t) do\n"
    "    if i > n then break elseif exact then append(r, t, i, v) else r[i] = v end\n"
    "  end\n"
    "  return r\n"
    "end\n"
    "function sorted(t, by)\n"
    "  local items, by_keys, n = {}, by ~= nil and {}, 0\n"
    "  local places = has_originals(t) and {}\n"
    "  for k, v in pairs(t) do\n"
    "    if v == nil then error('sorted: item ' .. k .. ' is null', 2) end\n"
    "    n = n + 1\n"
    "    items[n] = v\n"
    "    if places then places[n] = k end\n"
    "    if by_keys then by_keys[n] = test(by, v) end\n"
    "  end\n"
    "  if not places then return sort_by(items, by_keys or items) end\n"
    "  local r = list{}\n"
    "  for _, k in ipairs(sort_by(places, by_keys or items)) do append(r, t, k, t[k]) end\n"
    "  return r\n"
    "end\n"
    "function any(t, fn)\n"
    "  for k, v in pairs(t) do if test(fn, v, k) then return true end end\n"
    "  return false\n"
    "end\n"
    "function all(t, fn)\n"
    "  for k, v in pairs(t) do if not test(fn, v, k) then return false end end\n"
    "  return true\n"
    "end\n"
    "function values(t)\n"
    "  local r, exact = list{}, has_originals(t)\n"
    "  for k, v in pairs(t) do if exact then append(r, t, k, v) else r[#r + 1] = v end end\n"
    "  return r\n"
    "end\n"
    "function map(t, fn)\n"
    "  local r = is_list(t) and list{} or {}\n"
    "  for k, v in pairs(t) do\n"
    "    local x = test(fn, v, k)\n"
    "    if x == nil and is_list(r) then error('map: the function returned nil for item ' .. tostring(k), 2) end\n"
    "    r[k] = x\n"
    "  end\n"
    "  return r\n"
    "end\n"
    "function filter(t, fn)\n"
    "  local ordered = is_list(t)\n"
    "  local r, exact = ordered and list{} or {}, ordered and has_originals(t)\n"
    "  for k, v in pairs(t) do\n"
    "    if test(fn, v, k) then\n"
    "      if exact then append(r, t, k, v) elseif ordered then r[#r + 1] = v else r[k] = v end\n"
    "    end\n"
    "  end\n"
    "  return r\n"
    "end\n"
    "function find(t, fn)\n"
    "  for k, v in pairs(t) do if test(fn, v, k) then return v, k end end\n"
    "  return nil\n"
    "end\n"
    "function contains(t, x)\n"
    "  if type(t) == 'string' then return t:find(x, 1, true) ~= nil end\n"
    "  for _, v in pairs(t) do if v == x then return true end end\n"
    "  return false\n"
    "end\n"
    "function concat(...)\n"
    "  local r, all = list{}, table.pack(...)\n"
    "  for i = 1, all.n do\n"
    "    local t = all[i]\n"
    "    if t == nil then error('concat: argument ' .. i .. ' is nil', 2) end\n"
    "    if type(t) == 'table' and (is_list(t) or size(t) == 0) then\n"
    "      local exact = has_originals(t)\n"
    "      for k, v in ipairs(t) do if exact then append(r, t, k, v) else r[#r + 1] = v end end\n"
    "    else r[#r + 1] = t end\n"
    "  end\n"
    "  return r\n"
    "end\n"
    "function to_map(t, key, value)\n"
    "  local r = {}\n"
    "  for k, v in pairs(t) do\n"
    "    local name = test(key, v, k)\n"
    "    if name ~= nil then r[name] = test(value, v, k) end\n"
    "  end\n"
    "  return r\n"
    "end\n"
    "function unique(t)\n"
    "  local r, has, exact = list{}, {}, has_originals(t)\n"
    "  for k, v in pairs(t) do\n"
    "    if v == nil then error('unique: item ' .. k .. ' is null', 2) end\n"
    "    if type(v) == 'table' then error('unique: an item is a list or a map. Select a value first, with map', 2) end\n"
    "    if has[v] then elseif exact then append(r, t, k, v) else r[#r + 1] = v end\n"
    "    has[v] = true\n"
    "  end\n"
    "  return r\n"
    "end\n"
    "function sum(t, fn)\n"
    "  local n = 0\n"
    "  for k, v in pairs(t) do\n"
    "    local x = test(fn, v, k)\n"
    "    x = x and tonumber(x)\n"
    "    if not x then error('sum: item ' .. tostring(k) .. ' has no number', 2) end\n"
    "    n = n + x\n"
    "  end\n"
    "  return n\n"
    "end\n"
    "local function number(name, n)\n"
    "  if type(n) == 'table' then return size(n) end\n"
    "  if type(n) ~= 'number' then error(name .. ': expected a number, got ' .. type(n), 3) end\n"
    "  return n\n"
    "end\n"
    "function quorum(n) return number('quorum', n) // 2 + 1 end\n"
    "function odd_at_most(n)\n"
    "  n = number('odd_at_most', n)\n"
    "  if n < 1 then return 0 end\n"
    "  return n % 2 == 1 and n or n - 1\n"
    "end\n";
