#include "docker/engine_choice.h"

#include "base/redact.h"
#include "base/sha256.h"
#include "docker/endpoint.h"
#include "value/file.h"
#include "value/json.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const size_t max_file = 4 << 20; /* bytes */
static const char default_url[] = "unix:///var/run/docker.sock", default_source[] = "docker's default";

/* Returns the value of an environment variable, or NULL if the variable is unset or empty. quorate assumes that the docker client also ignores empty
 * variables. */
static const char *env(const char *name) {
    const char *s = getenv(name);
    return s && *s ? s : NULL;
}

static const char *config_folder(struct arena *a) {
    const char *folder = env("DOCKER_CONFIG"), *home = env("HOME");
    return folder ? folder : arena_printf(a, "%s/.docker", home ? home : "");
}

/* ---- URLs ---- */

/* Completes HOST, HOST:PORT or :PORT to a URL, as the docker client does. The default port is 2375 even with TLS (ParseTCPAddr in
 * https://github.com/docker/cli/blob/master/opts/hosts.go; seen with docker 28.2.2). */
static const char *tcp_url(struct arena *a, const char *rest) {
    const size_t n = strcspn(rest, "/");
    const char *host = arena_strndup(a, rest, n), *bracket = strrchr(host, ']'), *colon = strrchr(bracket ? bracket : host, ':');
    return arena_printf(a, "tcp://%s%s%s%s", !*host || host == colon ? "localhost" : "", host, !colon ? ":2375" : colon[1] ? "" : "2375", rest + n);
}

/* Converts a host setting of the docker client to a complete URL. If quorate cannot use the setting, returns NULL with the reason in *why. */
static const char *complete_url(struct arena *a, const char *text, const char **why) {
    size_t n = strlen(text);
    for (; n && isspace((unsigned char)text[n - 1]); n--) {
    }
    const size_t start = strspn(text, " \t\r\n\v\f");
    const char *host = start < n ? arena_strndup(a, text + start, n - start) : default_url, *url = host;
    struct endpoint e;
    char cwd[PATH_MAX];
    if (!strcmp(host, "unix://"))
        url = default_url;
    else if (!strncmp(host, "unix://", 7) && host[7] != '/' && getcwd(cwd, sizeof cwd))
        url = arena_printf(a, "unix://%s", path_join(a, cwd, host + 7));
    else if (!strncmp(host, "tcp://", 6))
        url = tcp_url(a, host + 6);
    else if (!strncmp(host, "fd://", 5))
        *why = "only the engine itself (dockerd) can use fd://";
    else if (!strncmp(host, "npipe://", 8))
        *why = "npipe:// only exists on Windows";
    else if (*host == '/')
        *why = "the path of a socket must have the form unix://PATH";
    else if (!strstr(host, "://"))
        url = tcp_url(a, host);
    return !*why && endpoint_parse(a, url, &e, why) ? url : NULL;
}

static const char *const *only(struct arena *a, const char *url) {
    const char **urls = arena_array(a, const char *, 2);
    urls[0] = url;
    return urls;
}

/* `owner` names the setting that has the URL, such as "DOCKER_HOST". */
static bool use_host(struct arena *a, const char *host, const char *owner, struct engine_spec *ret, struct err *err) {
    const char *why = NULL, *url;
    redact_url(host);
    url = complete_url(a, host, &why);
    if (url) {
        ret->endpoints = only(a, url);
        return true;
    }
    struct diag *d = err_add(err, mark_none(), "usage", "quorate cannot use '%s' from %s: %s", host, owner, why);
    diag_note(err, d, "accepted: unix://[PATH], tcp://HOST[:PORT], HOST[:PORT], ssh://[USER@]HOST[:PORT][/PATH]");
    return false;
}

/* ---- TLS ---- */

static const char *file_in(struct arena *a, const char *folder, const char *name) {
    const char *path = arena_printf(a, "%s/%s", folder, name);
    return access(path, F_OK) ? NULL : path;
}

bool engine_tls_from_env(struct arena *a, struct engine_spec *ret) {
    const bool verify = env("DOCKER_TLS_VERIFY") != NULL;
    if (!verify && !env("DOCKER_TLS"))
        return false;
    const char *folder = env("DOCKER_CERT_PATH") ? env("DOCKER_CERT_PATH") : config_folder(a);
    ret->tls.is_on = true;
    ret->tls.insecure = !verify;
    ret->tls.ca = verify ? arena_printf(a, "%s/ca.pem", folder) : NULL; /* if the file is missing, the connection fails */
    ret->tls.cert = file_in(a, folder, "cert.pem");
    ret->tls.key = file_in(a, folder, "key.pem");
    return true;
}

/* ---- contexts ---- */

/* The docker client accepts only these characters in the name of a new context (restrictedNamePattern in
 * https://github.com/docker/cli/blob/master/cli/context/store/store.go). */
static bool is_context_name(const char *s) {
    return !s[strspn(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.+-")];
}

/* `owner` names the setting that selects the context. */
static bool use_context(struct arena *a, const char *folder, const char *name, const char *owner, struct engine_spec *ret, struct err *err) {
    char id[65];
    const struct source *src;
    const struct val *meta;
    sha256_hex(name, strlen(name), id);
    const char *path = arena_printf(a, "%s/contexts/meta/%s/meta.json", folder, id), *tls = arena_printf(a, "%s/contexts/tls/%s/docker", folder, id);
    if (!is_context_name(name) || access(path, F_OK)) {
        struct diag *d = err_add(err, mark_none(), "docker-context", "the docker context '%s', which %s selects, does not exist in %s", name, owner, folder);
        diag_hint(err, d, "list the contexts with 'docker context ls', and select one with DOCKER_CONTEXT=NAME");
        return false;
    }
    if (!file_read(a, path, NULL, max_file, &src, err) || !json_parse(a, path, src->text, src->len, &meta, err))
        return false;
    const struct val *engine = val_get(val_get(meta, "Endpoints"), "docker");
    if (!val_is(engine, VAL_MAP)) {
        struct diag *d = err_add(err, mark_none(), "docker-context", "the docker context '%s', which %s selects, has no Docker engine", name, owner);
        diag_hint(err, d, "select another context with DOCKER_CONTEXT=NAME");
        return false;
    }
    ret->source = arena_printf(a, "from the docker context '%s'", name);
    ret->tls.ca = file_in(a, tls, "ca.pem");
    ret->tls.cert = file_in(a, tls, "cert.pem");
    ret->tls.key = file_in(a, tls, "key.pem");
    ret->tls.insecure = val_get_bool(engine, "SkipTLSVerify", false);
    ret->tls.is_on = ret->tls.ca || ret->tls.cert || ret->tls.insecure;
    return use_host(a, val_get_str(engine, "Host", ""), arena_printf(a, "the docker context '%s'", name), ret, err);
}

/* Returns the selected context, or NULL. The docker client continues with a warning if it cannot read config.json (LoadDefaultConfigFile in docker/cli). */
static const char *current_context(struct arena *a, const char *path, struct err *err) {
    struct err *problems = err_new(a);
    const struct source *src;
    const struct val *config = NULL;
    if (access(path, F_OK))
        return NULL;
    if (!file_read(a, path, NULL, max_file, &src, problems) || (src->len && !json_parse(a, path, src->text, src->len, &config, problems)))
        err_warn(err, mark_none(), "docker-config", "quorate ignores %s, as the docker client does: %s", path, problems->first->message);
    const char *name = val_get_str(config, "currentContext", "");
    return *name ? name : NULL;
}

bool engine_choose(struct arena *a, struct engine_spec *ret, struct err *err) {
    const char *host = env("DOCKER_HOST"), *folder = config_folder(a), *name = NULL, *owner = "DOCKER_CONTEXT";
    *ret = (struct engine_spec){.source = host ? "from DOCKER_HOST" : default_source};
    if (!host && !(name = env("DOCKER_CONTEXT"))) {
        owner = arena_printf(a, "%s/config.json", folder);
        name = current_context(a, owner, err);
    }
    if (name && strcmp(name, "default") != 0)
        return use_context(a, folder, name, owner, ret, err);
    const bool tls = engine_tls_from_env(a, ret);
    if (host)
        return use_host(a, host, "DOCKER_HOST", ret, err);
    ret->endpoints = only(a, tls ? "tcp://localhost:2376" : default_url);
    return true;
}
