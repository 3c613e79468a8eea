#include "task/rights.h"

#include "lua/library/family.h"
#include "lua/library/rights.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

/* ---- the two lists of permissions ---- */

struct lists {
    const struct val *of[2]; /* the permissions from the runbook and from the site. Each list can be NULL */
};
enum { of_runbook, of_site };

static bool limited(const struct task *t) {
    return t->spec.def->own;
}

static struct lists lists_of(const struct task *t) {
    struct lists l = {{NULL}};
    const char *file = t->spec.def->file;
    for (size_t i = 0; i < val_len(t->spec.hooks); i++) {
        const struct val *h = val_at(t->spec.hooks, i);
        if (val_is(h, VAL_MAP) && val_cstr(val_get(h, "file")) && !strcmp(val_cstr(val_get(h, "file")), file))
            l.of[of_runbook] = val_get(h, "allow");
    }
    if (t->spec.world->hooks)
        l.of[of_site] = val_get(t->spec.world->hooks, file);
    return l;
}

static void missing(lua_State *L, const struct task *t, const char *name, const char *word, bool runbook, bool site) {
    luaL_error(L, "%s: the hook %s does not have the permission '%s'. %s [right-not-granted]", name, t->spec.def->file, word,
               !runbook && !site ? "Add it to the runbook (hooks, allow) and to the site (hooks)"
               : runbook         ? "The runbook asks for it, but the site does not grant it. Add it to the site (hooks)"
                                 : "The site grants it, but the runbook does not ask for it. Add it to the runbook (hooks, allow)");
}

void right_need(lua_State *L, const char *name, const char *word) {
    const struct task *t = co_of(L)->task;
    if (!limited(t))
        return;
    const struct lists l = lists_of(t);
    const bool runbook = right_in(l.of[of_runbook], word), site = right_in(l.of[of_site], word);
    if (!runbook || !site)
        missing(L, t, name, word, runbook, site);
}

void right_need_exec(lua_State *L, const char *name, const struct process_spec *spec, const char *become, bool reads) {
    const char *program = spec->argv[0], *const *env = spec->env;
    if (!limited(co_of(L)->task))
        return;
    right_need(L, name, lua_pushfstring(L, reads ? "exec.read:%s" : "exec:%s", program));
    lua_pop(L, 1);
    if (spec->cwd && *program != '/' && strchr(program, '/'))
        luaL_error(L,
            "%s: a hook cannot use cwd with a relative path to the program, which could then be another program "
            "[right-not-granted]",
            name);
    if (become) {
        right_need(L, name, lua_pushfstring(L, "become:%s", become));
        lua_pop(L, 1);
    }
    for (; env && *env; env++) { /* each variable needs a permission, because variables such as LD_PRELOAD make a program run other code (ld.so(8)) */
        right_need(L, name, lua_pushfstring(L, "env:%s", lua_pushlstring(L, *env, strcspn(*env, "="))));
        lua_pop(L, 2);
    }
}

void right_lists(const struct task *t, const struct val *ret[2]) {
    const struct lists l = lists_of(t);
    ret[0] = l.of[of_runbook];
    ret[1] = l.of[of_site];
}

/* ---- hosts ---- */

/* Whether an address is internal. Writes the address into the buffer `text`. quorate assumes that a public DNS name does not normally resolve to an internal
 * address. */
static bool is_inside(const struct sockaddr *sa, char *text) {
    unsigned char a[4];
    if (sa->sa_family == AF_INET) {
        memcpy(a, &((const struct sockaddr_in *)(const void *)sa)->sin_addr, 4);
    } else if (sa->sa_family == AF_INET6) {
        const struct in6_addr *six = &((const struct sockaddr_in6 *)(const void *)sa)->sin6_addr;
        if (!IN6_IS_ADDR_V4MAPPED(six)) {
            inet_ntop(AF_INET6, six, text, right_host_size);
            return (six->s6_addr[0] & 0xe0) != 0x20 || (six->s6_addr[0] == 0x20 && six->s6_addr[1] == 0x02); /* not in 2000::/3 (RFC 3587), or 6to4 (RFC 3056) */
        }
        memcpy(a, six->s6_addr + 12, 4);
    } else {
        *text = '\0';
        return true;
    }
    inet_ntop(AF_INET, a, text, right_host_size);
    return a[0] == 0 || a[0] == 10 || a[0] == 127 || a[0] >= 224 || (a[0] == 100 && (a[1] & 0xc0) == 64) || (a[0] == 169 && a[1] == 254) ||
           (a[0] == 172 && (a[1] & 0xf0) == 16) || (a[0] == 192 && a[1] == 168) || (a[0] == 198 && (a[1] & 0xfe) == 18);
}

struct guard {
    const struct val *site;
    const char *host; /* the normalized host from `connect` or, without `connect`, from the URL */
};

static bool address_granted(const struct val *site, const struct sockaddr *sa, const char *text) {
    char word[right_host_size + 16];
    const unsigned port = ntohs(sa->sa_family == AF_INET ? ((const struct sockaddr_in *)(const void *)sa)->sin_port
                                                         : ((const struct sockaddr_in6 *)(const void *)sa)->sin6_port);
    snprintf(word, sizeof word, strchr(text, ':') ? "http:[%s]:%u" : "http:%s:%u", text, port);
    return right_in(site, word);
}

/* Checks each address before quorate connects to the address. quorate accepts an internal address if the site allows this address. quorate also accepts it if
 * the hook names the address directly or as localhost. */
static bool may_connect(void *ud, const struct sockaddr *sa) {
    const struct guard *g = ud;
    char text[right_host_size] = "";
    if (!is_inside(sa, text))
        return true;
    return !strcmp(text, g->host) || (!strcmp(g->host, "localhost") && (!strcmp(text, "::1") || !strncmp(text, "127.", 4))) ||
           (*text && address_granted(g->site, sa, text));
}

/* Parses "host[:port]" from a URL or from `connect`. Pushes and returns the permission for this host, and writes the normalized host to `host`. */
static const char *word_of(lua_State *L, const char *name, const char *s, size_t len, const char *default_port, char *host) {
    const char *close = len && *s == '[' ? memchr(s, ']', len) : NULL, *from = close ? close : s;
    const char *colon = memchr(from, ':', len - (size_t)(from - s));
    const size_t n = colon ? (size_t)(colon - s) : len;
    const char *port = colon && n + 1 < len ? lua_pushlstring(L, colon + 1, len - n - 1) : lua_pushstring(L, default_port);
    if (port[strspn(port, "0123456789")] || *port == '0' || strlen(port) > 5 || !right_host(s, n, host))
        luaL_error(L, "%s: '%s' is not a valid host for a hook. Use a name, an IPv4 address with four decimal numbers, or an IPv6 address in [] "
                      "[right-not-granted]", name, lua_pushlstring(L, s, len));
    return lua_pushfstring(L, strchr(host, ':') ? "http:[%s]:%s" : "http:%s:%s", host, port);
}

static bool sees_secrets(const struct task *t, const struct def *family, const struct val *settings) {
    const struct lists l = lists_of(t);
    return family_shows_secrets(
        t->arena, family, val_get_str(settings, "url", NULL), t->spec.def, l.of[of_runbook], l.of[of_site]);
}

/* Whether the file is this TLS setting of a family, and the hook may use it. A client certificate is as good as a password. */
static bool is_family_file(const struct task *t, const char *key, const char *file) {
    const struct val *site = t->spec.world->site;
    for (size_t i = 0; t->spec.world->lib && i < val_len(site); i++) {
        const struct val_pair *p = &site->map.pairs[i];
        const struct def *family = family_get(t->spec.world->lib, p->key, NULL);
        if (family && !strcmp(val_get_str(p->val, key, ""), file) && (!strcmp(key, "ca") || sees_secrets(t, family, p->val)))
            return true;
    }
    return false;
}

static void check_tls_file(lua_State *L, const char *name, const char *key, const char **file) {
    struct co *co = co_of(L);
    const char *why = NULL;
    if (!*file || co->task->spec.world->mock || is_family_file(co->task, key, *file))
        return;
    *file = right_path(L, name, co->op, *file, RIGHT_READ, &why);
    if (!*file)
        luaL_error(L, "%s: %s: %s", name, key, why);
}

void right_need_proxy(lua_State *L, const char *name) {
    if (limited(co_of(L)->task))
        luaL_error(L, "%s: a hook must not use a proxy, because quorate could not check the address that the request reaches. "
                      "Use an http step [right-not-granted]", name);
}

void right_need_http(lua_State *L, const char *name, struct http_spec *spec) {
    struct co *co = co_of(L);
    const struct task *t = co->task;
    if (!limited(t))
        return;
    struct guard *g = arena_new_of(co->op->arena, struct guard);
    char host[right_host_size];
    const bool tls = !strncmp(spec->url, "https://", 8);
    const char *s = strstr(spec->url, "://") + 3;
    const size_t len = strcspn(s, "/?#");
    for (size_t i = 0; spec->url[i]; i++)
        if ((unsigned char)spec->url[i] <= ' ' || spec->url[i] == '\\' || spec->url[i] == 0x7f)
            luaL_error(L, "%s: the URL contains a character that must be written as %%XX [right-not-granted]", name);
    if (memchr(s, '@', len))
        luaL_error(L, "%s: the URL must not contain a user. Use the options user and password [right-not-granted]", name);
    right_need(L, name, word_of(L, name, s, len, tls ? "443" : "80", host));
    if (spec->connect_to)
        right_need(L, name, word_of(L, name, spec->connect_to, strlen(spec->connect_to), "0", host));
    for (const char *const *h = spec->headers; h && *h; h++)
        if (!strncasecmp(*h, "Host:", 5))
            luaL_error(L, "%s: a hook must not set the Host header, because the request could reach another host [right-not-granted]", name);
    *g = (struct guard){.site = lists_of(t).of[of_site], .host = arena_strdup(co->op->arena, host)};
    spec->may_connect = may_connect;
    spec->connect_ud = g;
    check_tls_file(L, name, "ca", &spec->tls.ca);
    check_tls_file(L, name, "cert", &spec->tls.cert);
    check_tls_file(L, name, "key", &spec->tls.key);
}

const struct val *right_site(const struct task *t) {
    const struct val *all = t->spec.world->site, *site = all;
    for (size_t i = 0; limited(t) && t->spec.world->lib && i < val_len(all); i++) {
        const struct val_pair *p = &all->map.pairs[i];
        const struct def *family = val_is(p->val, VAL_MAP) ? family_get(t->spec.world->lib, p->key, NULL) : NULL;
        if (!family || sees_secrets(t, family, p->val))
            continue;
        struct val *without = val_map_new(t->arena);
        for (size_t k = 0; k < val_len(p->val); k++)
            if (!p->val->map.pairs[k].val->secret)
                val_map_set(t->arena, without, p->val->map.pairs[k].key, p->val->map.pairs[k].val);
        site = val_map_with(t->arena, site, p->key, without);
    }
    return site;
}
