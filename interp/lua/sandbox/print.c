#include "lua/sandbox/print.h"

#include "lua/lval.h"
#include "lua/sandbox/sandbox_priv.h"
#include "value/json.h"

void print_connect(struct sandbox *b, print_fn *fn, void *ud) {
    b->print = fn;
    b->print_ud = ud;
}

print_fn *print_replace(struct sandbox *b, print_fn *fn) {
    print_fn *old = b->print;
    b->print = fn;
    return old;
}

void print_hide(struct sandbox *b, bool is_secret) {
    b->hides_prints = is_secret;
}

/* Raises no signal for a missing value, because -v must not change the result of a script. */
static void add_argument(lua_State *L, int idx, struct scratch *x) {
    bool is_unobserved;
    const char *why = opaque_text(L, idx, &is_unobserved);
    const struct val *v;
    const bool is_plain = !lua_istable(L, idx) && !lua_isuserdata(L, idx);
    if (why)
        buf_printf(&x->buf, "(%s: %s)", is_unobserved ? "unobserved" : "unknown", why);
    else if (is_plain || !lval_to(L, idx, x->arena, "the value", &v, x->err))
        buf_adds(&x->buf, lval_text(L, idx));
    else if (v->secret)
        buf_adds(&x->buf, "***");
    else
        json_print(v, JSON_SORTED | JSON_WIDE, &x->buf);
}

int print_arguments(lua_State *L) {
    const struct sandbox *b = sandbox_of(L);
    const int n = lua_gettop(L);
    if (!b->print)
        return 0;
    struct scratch *x = scratch_push(L);
    luaL_where(L, 1);
    buf_adds(&x->buf, lua_tostring(L, -1));
    /* The script has the secret as plain text, and masking cannot find a part of it. */
    const bool is_secret = b->hides_prints || b->reads_secrets;
    buf_adds(&x->buf, is_secret ? "***" : "");
    for (int i = 1; i <= n && !is_secret; i++) {
        buf_adds(&x->buf, i > 1 ? " " : "");
        add_argument(L, i, x);
        lua_settop(L, n + 1);
    }
    b->print(b->print_ud, x->buf.len ? x->buf.data : "", b->depth > 0);
    scratch_done(x);
    return 0;
}
