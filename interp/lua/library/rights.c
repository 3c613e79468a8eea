#include "lua/library/rights.h"

#include "lua/scan.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

const char *const right_word[right_words] = {"docker.read", "docker.write", "http:HOST[:PORT]", "exec:PROGRAM", "env:NAME", "file.read:DIR", "file.write:DIR",
                                             "exec.read:PROGRAM", "become:USER"};

/* ---- hosts ---- */

static bool as_address(const char *s, char *out) {
    unsigned char a[16];
    static const unsigned char mapped[12] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
    if (inet_pton(AF_INET, s, a) == 1)
        return inet_ntop(AF_INET, a, out, right_host_size) != NULL;
    if (inet_pton(AF_INET6, s, a) != 1)
        return false;
    if (!memcmp(a, mapped, sizeof mapped))
        return inet_ntop(AF_INET, a + 12, out, right_host_size) != NULL;
    return inet_ntop(AF_INET6, a, out, right_host_size) != NULL;
}

bool right_host(const char *s, size_t len, char *out) {
    char host[right_host_size];
    const bool bracketed = len > 2 && s[0] == '[' && s[len - 1] == ']';
    if (bracketed) {
        s++;
        len -= 2;
    }
    if (!bracketed && len > 1 && s[len - 1] == '.')
        len--;
    if (!len || len >= sizeof host)
        return false;
    for (size_t i = 0; i < len; i++) {
        if (!isalnum((unsigned char)s[i]) && !strchr(bracketed ? ":." : ".-_:", s[i]))
            return false;
        host[i] = (char)tolower((unsigned char)s[i]);
    }
    host[len] = '\0';
    if (as_address(host, out))
        return true;
    /* inet_aton(3) reads some names with a number at the end as addresses, but inet_pton(3) does not */
    const char *label = strrchr(host, '.') ? strrchr(host, '.') + 1 : host;
    if (bracketed || strchr(host, ':') || !*label || !label[strspn(label, "0123456789")] || !strncmp(label, "0x", 2))
        return false;
    memcpy(out, host, len + 1);
    return true;
}

/* Returns the length of the host in "HOST", "HOST:PORT", "[IPV6]:PORT" or an IPv6 address without a port. */
static size_t host_length(const char *s) {
    const char *close = *s == '[' ? strchr(s, ']') : NULL, *colon = strchr(s, ':');
    if (close)
        return (size_t)(close + 1 - s);
    return colon && !strchr(colon + 1, ':') ? (size_t)(colon - s) : strlen(s);
}

static bool host_covers(const char *granted, const char *wanted) {
    char a[right_host_size], b[right_host_size];
    const size_t n = host_length(granted), m = host_length(wanted);
    return right_host(granted, n, a) && right_host(wanted, m, b) && !strcmp(a, b) && (!granted[n] || !strcmp(granted + n, wanted + m));
}

/* ---- words ---- */

static const struct {
    const char *function;
    int word;
} users[] = {{"engine:get", 0}, {"engine:post", 1}, {"engine:delete", 1}, {"engine:attach", 1},  {"ctx.http", 2},   {"ctx.login", 2},
             {"ctx.exec", 3},   {"ctx.read", 5},    {"ctx.list", 5},      {"ctx.disk", 5},      {"ctx.stat", 5},    {"ctx.text", 5},   {"ctx.sha256", 5},
             {"ctx.archive", 5}, {"ctx.size", 5}, {"ctx.files", 5}, {"ctx.write", 6},  {"ctx.rename", 6},    {"ctx.remove", 6},    {"ctx.mkdir", 6},
             {"ctx.temporary", 6}, {"ctx.carry_lock", 1}};
enum { nusers = sizeof users / sizeof *users };

const char *right_of(const char *function) {
    for (size_t i = 0; i < nusers; i++)
        if (!strcmp(users[i].function, function))
            return right_word[users[i].word];
    return NULL;
}

/* Recognizes functions of ctx, such as `ctx.http`, and methods of any object, such as `:post`. Returns the index in `users`, or nusers. */
static size_t user_at(const char *text, const struct tok *t) {
    const bool ctx = tok_is(text, t, "ctx") && tok_is(text, t + 1, "."), method = tok_is(text, t + 1, ":");
    for (size_t i = 0; i < nusers && (ctx || method); i++) {
        const char *name = users[i].function, *member = name + strcspn(name, ".:") + 1;
        if (t[2].kind == TOK_NAME && (member[-1] == '.') == ctx && tok_is(text, t + 2, member))
            return i;
    }
    return nusers;
}

size_t right_functions(struct arena *a, const char *text, size_t len, const char *const **ret) {
    const char **names = arena_array(a, const char *, nusers + 1);
    size_t ntoks, n = 0;
    const struct tok *toks = scan_all(a, text, len, &ntoks);
    bool found[nusers + 1] = {false};
    for (size_t i = 0; i + 2 < ntoks; i++) {
        const size_t user = user_at(text, &toks[i]);
        if (user < nusers && !found[user])
            names[n++] = users[user].function;
        found[user] = true;
    }
    *ret = names;
    return n;
}

bool right_kind_in(const struct val *list, const char *word) {
    const size_t n = strcspn(word, ":");
    for (size_t i = 0; i < val_len(list); i++) {
        const char *s = val_cstr(val_at(list, i));
        if (s && !strncmp(word, "exec:", 5) && (!strncmp(s, "exec.read:", 10) || !strcmp(s, "exec.read")))
            return true;
        if (s && ((word[n] && !strncmp(s, word, n + 1)) || right_covers(s, word)))
            return true;
    }
    return false;
}

bool right_is_one(const char *s) {
    for (size_t i = 0; i < right_words; i++) {
        const size_t fixed = strcspn(right_word[i], ":"); /* any text is allowed after the colon */
        if (!right_word[i][fixed] ? !strcmp(s, right_word[i]) : !strncmp(s, right_word[i], fixed + 1) && s[fixed + 1]) {
            char host[right_host_size];
            return strncmp(s, "http:", 5) || right_host(s + 5, host_length(s + 5), host);
        }
    }
    return false;
}

static bool folder_covers(const char *granted, const char *wanted) {
    size_t n = strlen(granted);
    while (n > 1 && granted[n - 1] == '/')
        n--;
    if (!strcmp(granted, "/"))
        return *wanted == '/';
    return !strncmp(granted, wanted, n) && (!wanted[n] || wanted[n] == '/') && !strstr(wanted, "..");
}

const char *right_form_of(const char *s) {
    for (size_t i = 0; i < right_words; i++)
        if (!strncmp(right_word[i], s, strlen(s)) && right_word[i][strlen(s)] == ':')
            return right_word[i];
    return NULL;
}

bool right_covers(const char *granted, const char *wanted) {
    if (right_form_of(granted))
        return (!strncmp(granted, wanted, strlen(granted)) && wanted[strlen(granted)] == ':') ||
               (!strcmp(granted, "exec") && !strncmp(wanted, "exec.read:", 10));
    if (!strcmp(granted, wanted) || (!strcmp(granted, "docker.write") && !strcmp(wanted, "docker.read")))
        return true;
    if (!strncmp(granted, "exec:", 5) && !strncmp(wanted, "exec.read:", 10))
        return !strcmp(granted + 5, wanted + 10);
    const size_t kind = strcspn(granted, ":") + 1;
    if (strncmp(granted, wanted, kind))
        return false;
    if (!strncmp(granted, "http:", kind))
        return host_covers(granted + kind, wanted + kind);
    return !strncmp(granted, "file.", 5) && folder_covers(granted + kind, wanted + kind);
}

bool right_in(const struct val *list, const char *wanted) {
    for (size_t i = 0; i < val_len(list); i++)
        if (val_cstr(val_at(list, i)) && right_covers(val_cstr(val_at(list, i)), wanted))
            return true;
    return false;
}
