#include "task/host.h"

#include "io/crypto.h"

/* The functions ctx.decrypt_pkcs8 and ctx.open_secretbox. */

static struct bytes arg_bytes(lua_State *L, int idx) {
    size_t len;
    const char *s = luaL_checklstring(L, idx, &len);
    return (struct bytes){(const unsigned char *)s, len};
}

/* Frees the arena. */
static int push_decrypted(lua_State *L, struct arena *a, struct decrypted r) {
    if (r.plain.data) {
        lua_pushlstring(L, (const char *)r.plain.data, r.plain.len);
    } else {
        lua_pushnil(L);
        lua_pushstring(L, r.why);
        lua_pushboolean(L, r.is_wrong_key);
    }
    arena_free(a);
    return r.plain.data ? 1 : 3;
}

int host_decrypt_pkcs8(lua_State *L) {
    const struct bytes der = arg_bytes(L, 1), password = arg_bytes(L, 2);
    struct arena *a = arena_new();
    return push_decrypted(L, a, crypto_decrypt_pkcs8(a, der, password));
}

int host_open_secretbox(lua_State *L) {
    const struct bytes box = arg_bytes(L, 1), nonce = arg_bytes(L, 2), key = arg_bytes(L, 3);
    struct arena *a = arena_new();
    return push_decrypted(L, a, crypto_open_secretbox(a, box, nonce, key));
}
