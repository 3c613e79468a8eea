#include "runbook/site/settings.h"

#include "base/redact.h"
#include "runbook/runbook.h"
#include "value/file.h"
#include "value/tls.h"

#include <string.h>

const struct field secret_fields[] = {
    {"from", F_LIST | F_STRING, true, "where to look for the password: env:NAME, file:PATH, command:WORDS, prompt", NULL, NULL},
    {0},
};

static size_t count_fields(const struct field *fields) {
    size_t n = 0;
    while (fields[n].key)
        n++;
    return n;
}

static bool has_type(const struct val *declared, const char *type) {
    return !strcmp(val_get_str(declared, "type", ""), type);
}

static struct field field_of(const struct val_pair *declared) {
    static const struct {
        const char *type;
        unsigned kind;
    } kinds[] = {
        {"integer", F_INT}, {"number", F_NUMBER}, {"boolean", F_BOOL}, {"list", F_LIST}, {"map", F_MAP}, {"secret", F_MAP}};
    struct field f = {.key = declared->key, .kind = F_STRING, .required = val_get_bool(declared->val, "required", false),
                      .text = val_get_str(declared->val, "description", ""),
                      .of = has_type(declared->val, "secret") ? secret_fields : NULL};
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        if (has_type(declared->val, kinds[i].type))
            f.kind = kinds[i].kind;
    return f;
}

/* A Lua table has no order, so the required keys come first and the secrets last. */
static const struct field *fields_of(struct arena *a, const struct def *family) {
    const struct val *declared = val_get(family->decl, "site");
    const size_t ntls = val_get_bool(family->decl, "tls", false) ? count_fields(tls_fields) : 0;
    struct field *fields = arena_array(a, struct field, val_len(declared) + ntls + 1);
    size_t n = 0;
    for (int rank = 0; rank < 3; rank++)
        for (size_t i = 0; i < val_len(declared); i++) {
            const struct field f = field_of(&declared->map.pairs[i]);
            if (rank == (f.of ? 2 : !f.required))
                fields[n++] = f;
        }
    memcpy(fields + n, tls_fields, ntls * sizeof *fields);
    return fields;
}

static bool has_own_key(const struct def *family, const struct field *fields) {
    return family_has_settings(family) && !field_named(fields, family->family);
}

const struct field *settings_fields(struct arena *a, struct library *lib, const struct field *fields) {
    const struct def *const *families = NULL;
    const size_t nfamilies = lib ? family_all(lib, &families, NULL) : 0;
    size_t n = count_fields(fields);
    struct field *all = arena_array(a, struct field, n + nfamilies + 1);
    memcpy(all, fields, n * sizeof *all);
    for (size_t i = 0; i < nfamilies; i++)
        if (has_own_key(families[i], fields))
            all[n++] = (struct field){.key = families[i]->family, .kind = F_MAP, .of = fields_of(a, families[i]),
                                      .text = val_get_str(families[i]->decl, "summary", "")};
    return all;
}

size_t settings_visible_names(struct arena *a, const struct def *family, const char *const **ret) {
    const struct val *declared = val_get(family->decl, "site");
    const char **names = arena_array(a, const char *, val_len(declared) + 1);
    size_t n = 0;
    for (size_t i = 0; i < val_len(declared); i++)
        if (!has_type(declared->map.pairs[i].val, "secret"))
            names[n++] = declared->map.pairs[i].key;
    *ret = names;
    return n;
}

static void mask_literal(const struct val *v) {
    const char *s = val_cstr(v), *why;
    if (s && !input_source_fits(s))
        (void)redact_add(s, strlen(s), &why);
    for (size_t i = 0; i < val_len(v); i++)
        mask_literal(v->kind == VAL_MAP ? v->map.pairs[i].val : v->list.items[i]);
}

void settings_mask_literals(struct library *lib, const struct val *doc) {
    for (size_t i = 0; val_is(doc, VAL_MAP) && i < val_len(doc); i++) {
        const struct val_pair *p = &doc->map.pairs[i];
        const struct def *family = lib ? family_get(lib, p->key, NULL) : NULL;
        const struct val *declared = family ? val_get(family->decl, "site") : NULL;
        if (!lib && strcmp(p->key, "nodes") != 0) /* a node can have any name */
            mask_literal(val_get(p->val, "password"));
        for (size_t k = 0; !lib && !strcmp(p->key, "nodes") && val_is(p->val, VAL_MAP) && k < val_len(p->val); k++)
            mask_literal(val_get(val_get(p->val->map.pairs[k].val, "sudo"), "password"));
        for (size_t k = 0; k < val_len(declared); k++)
            if (has_type(declared->map.pairs[k].val, "secret"))
                mask_literal(val_get(p->val, declared->map.pairs[k].key));
    }
}

const char **settings_sources(struct arena *a, const struct val *secret, struct err *err) {
    const struct val *from = val_get(secret, "from");
    const size_t n = val_is(from, VAL_LIST) ? val_len(from) : from ? 1 : 0;
    const char **sources = arena_array(a, const char *, n + 1);
    for (size_t i = 0, k = 0; i < n; i++) {
        const struct val *v = val_is(from, VAL_LIST) ? val_at(from, i) : from;
        const char *s = val_cstr(v);
        if (s && input_source_fits(s)) {
            sources[k++] = s;
            continue;
        }
        struct diag *d = err_add(err, v->mark, "unknown-source", "unknown source '%s' for a password", s ? s : val_kind_name(v->kind));
        diag_accepted(err, d, s ? s : "", input_sources, 4);
    }
    return sources;
}

/* Returns the URL without slashes at its end, because probes append paths. */
static const struct val *read_url(struct arena *a, const struct val *v, bool is_origin, struct err *err) {
    const char *s = val_cstr(v);
    const size_t scheme = !strncmp(s, "https://", 8) ? 8 : !is_origin && !strncmp(s, "http://", 7) ? 7 : 0;
    size_t n = strlen(s);
    while (n && s[n - 1] == '/')
        n--;
    if (scheme && n > scheme && !(is_origin && memchr(s + scheme, '/', n - scheme)) && !strpbrk(s, " \t\r\n@?#"))
        return val_strn(a, s, n);
    redact_url(s);
    struct diag *d = err_add(err, v->mark, "bad-url", "'%s' must have the form %s", s,
                             is_origin ? "https://host or https://host:port" : "http[s]://host[:port][/path]");
    diag_hint(err, d, "the URL must not have %s or credentials. Credentials have their own keys: quorate doc site",
              is_origin ? "a path" : "a query");
    return v;
}

static const struct val *read_tls(struct arena *a, const struct val_pair *given, const char *dir, struct err *err) {
    const struct tls t = tls_read(a, given->val, dir);
    (void)tls_check(&t, arena_printf(a, "'%s'", given->key), given->mark, err);
    const char *const files[][2] = {{"ca", t.ca}, {"cert", t.cert}, {"key", t.key}};
    struct val *tls = val_map_new(a);
    for (size_t i = 0; i < sizeof files / sizeof *files; i++)
        if (files[i][1])
            val_map_set(a, tls, files[i][0], val_str(a, files[i][1]));
    val_map_set(a, tls, "insecure", val_bool(a, t.insecure));
    return tls;
}

static struct site_settings read_family(struct arena *a, const struct def *family, const struct val_pair *given, const char *dir,
                                        struct err *err) {
    const struct val *declared = val_get(family->decl, "site");
    struct val *values = val_map_new(a);
    struct site_secret *secrets = arena_array(a, struct site_secret, val_len(declared) + 1);
    for (size_t i = 0, nsecrets = 0; i < val_len(declared); i++) {
        const struct val_pair *d = &declared->map.pairs[i];
        const struct val *v = val_get(given->val, d->key);
        const char *needs = val_get_str(d->val, "needs", NULL);
        if (v && needs && !val_get(given->val, needs))
            err_warn(err, val_pair(given->val, d->key)->mark, "missing-key",
                "'%s' has '%s' but no '%s', so quorate cannot use '%s'", given->key, d->key, needs, d->key);
        if (has_type(d->val, "secret")) {
            secrets[nsecrets++] = (struct site_secret){d->key, settings_sources(a, v, err)};
            continue;
        }
        if (val_is_null(v))
            v = def_value(a, d->val, val_get(d->val, "default"));
        if (val_cstr(v) && has_type(d->val, "path"))
            v = val_str(a, path_join(a, dir, val_cstr(v)));
        else if (val_cstr(v) && (has_type(d->val, "url") || has_type(d->val, "origin")))
            v = read_url(a, v, has_type(d->val, "origin"), err);
        if (v)
            val_map_set(a, values, d->key, v);
    }
    return (struct site_settings){.family = family, .values = values, .secrets = secrets,
                                  .tls = val_get_bool(family->decl, "tls", false) ? read_tls(a, given, dir, err) : NULL};
}

const struct site_settings *settings_read(struct arena *a, struct library *lib, const struct field *fields, const struct val *doc,
                                          const char *dir, struct err *err) {
    struct site_settings *all = arena_array(a, struct site_settings, val_len(doc) + 1);
    size_t n = 0;
    for (size_t i = 0; lib && i < val_len(doc); i++) {
        const struct def *family = family_get(lib, doc->map.pairs[i].key, NULL);
        if (family && has_own_key(family, fields))
            all[n++] = read_family(a, family, &doc->map.pairs[i], dir, err);
    }
    return all;
}
