#include "lua/sandbox/sandbox_priv.h"

#include "lua/lval.h"

#include <string.h>

/* The functions that take the output of a program apart: trim, lines, split and csv.decode. */

struct text {
    const char *at, *end;
};

static struct text text_argument(lua_State *L, int idx) {
    size_t len;
    opaque_raise(L, idx);
    const char *s = luaL_checklstring(L, idx, &len);
    sandbox_charge(L, 0, len);
    return (struct text){s, s + len};
}

static bool is_space(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
}

static void push_list(lua_State *L) {
    lua_newtable(L);
    lval_mark_list(L, lua_gettop(L));
}

/* Moves the value on top of the stack to the end of the list below it. */
static void append(lua_State *L) {
    sandbox_charge(L, 1, 0);
    lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
}

static void append_text(lua_State *L, const char *from, const char *to) {
    lua_pushlstring(L, from, (size_t)(to - from));
    append(L);
}

static int f_trim(lua_State *L) {
    struct text t = text_argument(L, 1);
    while (t.at < t.end && is_space(*t.at))
        t.at++;
    while (t.at < t.end && is_space(t.end[-1]))
        t.end--;
    lua_pushlstring(L, t.at, (size_t)(t.end - t.at));
    return 1;
}

static int f_lines(lua_State *L) {
    struct text t = text_argument(L, 1);
    push_list(L);
    while (t.at < t.end) {
        const char *newline = memchr(t.at, '\n', (size_t)(t.end - t.at));
        append_text(L, t.at, !newline ? t.end : newline > t.at && newline[-1] == '\r' ? newline - 1 : newline);
        t.at = newline ? newline + 1 : t.end;
    }
    return 1;
}

static void append_words(lua_State *L, struct text t) {
    while (t.at < t.end) {
        const char *word = t.at;
        while (t.at < t.end && !is_space(*t.at))
            t.at++;
        if (t.at > word)
            append_text(L, word, t.at);
        else
            t.at++;
    }
}

/* map(list, split) passes the key as the second argument, so only a text is a separator. */
static int f_split(lua_State *L) {
    struct text t = text_argument(L, 1);
    if (lua_isnoneornil(L, 2) || lua_type(L, 2) == LUA_TNUMBER) {
        push_list(L);
        append_words(L, t);
        return 1;
    }
    const struct text separator = text_argument(L, 2);
    const size_t n = (size_t)(separator.end - separator.at);
    if (!n)
        return luaL_error(L, "split: the separator is empty");
    push_list(L);
    const char *piece = t.at;
    while ((size_t)(t.end - t.at) >= n) {
        if (*t.at == *separator.at)
            sandbox_charge(L, 0, n);
        if (*t.at == *separator.at && !memcmp(t.at, separator.at, n)) {
            append_text(L, piece, t.at);
            piece = t.at += n;
        } else {
            t.at++;
        }
    }
    append_text(L, piece, t.end);
    return 1;
}

/* ---- CSV (RFC 4180) ---- */

struct csv {
    struct text text;
    char separator;
    int row; /* from 1, including the header */
};

/* Returns the length of the line end at the current position, or 0. */
static size_t line_end(const struct text *t) {
    if (t->end - t->at >= 2 && !memcmp(t->at, "\r\n", 2))
        return 2;
    return t->at < t->end && (*t->at == '\n' || *t->at == '\r');
}

static bool is_field_end(const struct csv *c) {
    return c->text.at == c->text.end || *c->text.at == c->separator || line_end(&c->text);
}

static void push_quoted_field(lua_State *L, struct csv *c) {
    struct text *t = &c->text;
    luaL_Buffer b;
    luaL_buffinit(L, &b);
    for (t->at++;; t->at++) {
        if (t->at == t->end)
            luaL_error(L, "csv.decode: row %d has no closing quote", c->row);
        if (*t->at == '"' && (++t->at == t->end || *t->at != '"'))
            break;
        luaL_addchar(&b, *t->at);
    }
    luaL_pushresult(&b);
    if (!is_field_end(c))
        luaL_error(L, "csv.decode: row %d has text after a closing quote", c->row);
}

/* Pushes the fields of the next row as a list. Returns false at the end of the text. */
static bool push_row(lua_State *L, struct csv *c) {
    struct text *t = &c->text;
    if (t->at == t->end)
        return false;
    c->row++;
    lua_newtable(L);
    for (;; t->at++) {
        const char *field = t->at;
        if (t->at < t->end && *t->at == '"') {
            push_quoted_field(L, c);
            append(L);
        } else {
            while (!is_field_end(c))
                t->at++;
            append_text(L, field, t->at);
        }
        if (t->at == t->end || *t->at != c->separator)
            break;
    }
    t->at += line_end(t);
    return true;
}

/* A row is a map, so a second column with the same name would replace the first. */
static void check_names(lua_State *L, int header, int columns) {
    lua_newtable(L);
    for (int i = 1; i <= columns; i++) {
        lua_rawgeti(L, header, i);
        lua_pushvalue(L, -1);
        if (lua_rawget(L, -3) != LUA_TNIL)
            luaL_error(L, "csv.decode: the columns %d and %d are both named '%s'. Give each column its own name",
                (int)lua_tointeger(L, -1), i, sandbox_of(L)->reads_secrets ? "***" : lua_tostring(L, -2));
        lua_pop(L, 1);
        lua_pushinteger(L, i);
        lua_rawset(L, -3);
    }
    lua_pop(L, 1);
}

/* An empty text is an error. Otherwise a program that has failed would seem to report no rows. */
static int f_csv_decode(lua_State *L) {
    struct csv c = {.text = text_argument(L, 1)};
    const char *separator = luaL_optstring(L, 2, ",");
    if (strlen(separator) != 1 || strchr("\"\r\n", *separator))
        return luaL_error(L, "csv.decode: the separator must be one character, such as \",\" or \"\\t\"");
    c.separator = *separator;
    if (c.text.end - c.text.at >= 3 && !memcmp(c.text.at, "\xef\xbb\xbf", 3))
        c.text.at += 3;
    if (!push_row(L, &c))
        return luaL_error(L, "csv.decode: the text is empty, but needs a first row with the names of the columns");
    const int header = lua_gettop(L), columns = (int)lua_rawlen(L, header);
    check_names(L, header, columns);
    push_list(L);
    for (;;) {
        while (columns > 1 && line_end(&c.text)) /* with one column, an empty line is an empty value */
            c.text.at += line_end(&c.text);
        if (!push_row(L, &c))
            return 1;
        const int fields = (int)lua_rawlen(L, -1);
        if (fields != columns)
            return luaL_error(
                L, "csv.decode: row %d has %d field%s, but the first row has %d", c.row, fields, fields == 1 ? "" : "s", columns);
        lua_createtable(L, 0, columns);
        for (int i = 1; i <= columns; i++) {
            lua_rawgeti(L, header, i);
            lua_rawgeti(L, -3, i);
            lua_rawset(L, -3);
        }
        lua_replace(L, -2);
        append(L);
    }
}

void sandbox_open_text(lua_State *L, int globals) {
    static const luaL_Reg own[] = {{"trim", f_trim}, {"lines", f_lines}, {"split", f_split}, {0}};
    static const luaL_Reg csv[] = {{"decode", f_csv_decode}, {0}};
    lua_pushvalue(L, globals);
    luaL_setfuncs(L, own, 0);
    lua_pop(L, 1);
    luaL_newlib(L, csv);
    lua_setfield(L, globals, "csv");
}
