#include "lua/library/library_priv.h"

#include "base/buf.h"
#include "base/map.h"

#include <string.h>

/* Each cluster loads its own copy of a family, and each round of a repair loads the library again. Lua reads its own dump of a
 * file several times faster than the text. Only files in the binary get one, so the number of dumps is limited. */

struct dump {
    const char *data; /* NULL: the file was compiled only once */
    const char *text; /* a copy of the compiled text. Its address would not do, because another text can get it */
    size_t len, text_len;
};

static struct arena *arena;
static struct map *dumps; /* name → struct dump */

static int add_piece(lua_State *L, const void *piece, size_t len, void *ud) {
    (void)L;
    buf_add(ud, piece, len);
    return 0;
}

static void keep_dump(lua_State *L, const struct source *src, struct dump *d) {
    struct buf b = BUF_INIT;
    (void)lua_dump(L, add_piece, &b, 0);
    d->data = memcpy(arena_alloc(arena, b.len), b.data, b.len);
    d->len = b.len;
    d->text = arena_strndup(arena, src->text, src->len);
    d->text_len = src->len;
    buf_done(&b);
}

int compiled_load(lua_State *L, const struct source *src, const char *name, bool is_embedded) {
    struct dump *d = is_embedded && dumps ? map_get(dumps, name) : NULL;
    if (d && d->data && d->text_len == src->len && !memcmp(d->text, src->text, src->len))
        return luaL_loadbufferx(L, d->data, d->len, name, "b");
    const size_t bom = src->len >= 3 && !memcmp(src->text, "\xef\xbb\xbf", 3) ? 3 : 0; /* a byte order mark is not Lua syntax */
    const int status = luaL_loadbufferx(L, src->text + bom, src->len - bom, name, "t");
    if (status != LUA_OK || !is_embedded)
        return status;
    if (!dumps)
        dumps = map_new(arena = arena_new());
    if (!d)
        map_put(dumps, name, arena_new_of(arena, struct dump));
    else if (!d->data)
        keep_dump(L, src, d);
    return status;
}
