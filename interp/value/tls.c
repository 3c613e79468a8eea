#include "value/tls.h"

#include "value/file.h"

const struct field tls_fields[] = {TLS_FIELDS, {0}};

static const char *read_path(struct arena *a, const struct val *map, const char *key, const char *dir) {
    const char *path = val_get_str(map, key, NULL);
    return path ? path_join(a, dir, path) : NULL;
}

struct tls tls_read(struct arena *a, const struct val *map, const char *dir) {
    struct tls t = {.ca = read_path(a, map, "ca", dir), .cert = read_path(a, map, "cert", dir),
                    .key = read_path(a, map, "key", dir), .insecure = !val_get_bool(map, "verify", true)};
    t.is_on = t.ca || t.cert || t.key || val_get(map, "verify");
    return t;
}

bool tls_check(const struct tls *t, const char *owner, struct mark at, struct err *err) {
    if (!t->cert == !t->key)
        return true;
    err_add(err, at, "missing-key", "%s has only one of 'cert' and 'key', but needs both", owner);
    return false;
}

static const char *copy_path(struct arena *a, const char *path) {
    return path ? arena_strdup(a, path) : NULL;
}

struct tls tls_copy(struct arena *a, const struct tls *t) {
    return (struct tls){.is_on = t->is_on, .ca = copy_path(a, t->ca), .cert = copy_path(a, t->cert), .key = copy_path(a, t->key),
                        .insecure = t->insecure};
}
