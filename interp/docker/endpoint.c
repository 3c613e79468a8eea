#define _GNU_SOURCE 1 /* memrchr */

#include "docker/endpoint.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

static const char default_socket[] = "/var/run/docker.sock";

static bool digits(const char *s) {
    const long n = strlen(s) <= 5 ? strtol(s, NULL, 10) : 0;
    return *s && !s[strspn(s, "0123456789")] && n >= 1 && n <= 65535;
}

/* Parses HOST[:PORT]. A host with colons must be in brackets. */
static bool host_port(struct arena *a, const char *s, size_t n, struct endpoint *e, const char **why) {
    const char *text = arena_strndup(a, s, n), *colon;
    if (*text == '[') {
        const char *close = strchr(text, ']');
        if (!close || (close[1] && close[1] != ':')) {
            *why = "an IPv6 address must have the form [ADDRESS] or [ADDRESS]:PORT";
            return false;
        }
        e->host = arena_strndup(a, text + 1, (size_t)(close - text - 1));
        colon = close[1] ? close + 1 : NULL;
    } else {
        colon = strchr(text, ':');
        if (colon && strchr(colon + 1, ':')) {
            *why = "it has too many ':'. An IPv6 address must be in brackets";
            return false;
        }
        e->host = colon ? arena_strndup(a, text, (size_t)(colon - text)) : text;
    }
    if (!*e->host || *e->host == '-') { /* ssh would read a host with a leading '-' as an option (ssh(1)) */
        *why = "its host is empty or begins with '-'";
        return false;
    }
    if (colon && !digits(colon + 1)) {
        *why = "its port is not a number from 1 to 65535";
        return false;
    }
    e->port = colon ? colon + 1 : NULL;
    return true;
}

/* Decodes each %XX that stands for a visible character (RFC 3986, section 2.1). */
static const char *unescape(struct arena *a, const char *s, size_t len) {
    char *text = arena_strndup(a, s, len), *to = text;
    for (const char *from = text; *from; from++) {
        const bool is_escape = *from == '%' && isxdigit((unsigned char)from[1]) && isxdigit((unsigned char)from[2]);
        const int c = is_escape ? (int)strtol((char[]){from[1], from[2], 0}, NULL, 16) : 0;
        *to++ = (char)(isgraph(c) ? c : *from);
        from += isgraph(c) ? 2 : 0;
    }
    *to = 0;
    return text;
}

bool endpoint_parse(struct arena *a, const char *url, struct endpoint *ret, const char **why) {
    struct endpoint e = {.url = arena_strdup(a, url)};
    const bool is_unix = !strncmp(url, "unix://", 7);
    for (const char *s = url; *s; s++)
        if ((*s == ' ' && !(is_unix && s[1])) || iscntrl((unsigned char)*s)) {
            *why = "it contains a space or a control character";
            return false;
        }
    if (is_unix) {
        e.kind = ENDPOINT_UNIX;
        e.path = arena_strdup(a, url + 7);
        if (*e.path != '/') {
            *why = "the path of a socket must begin with /";
            return false;
        }
    } else if (!strncmp(url, "tcp://", 6)) {
        e.kind = ENDPOINT_TCP;
        const char *rest = url + 6;
        const size_t n = strcspn(rest, "/");
        size_t end = strlen(rest);
        while (end > n && rest[end - 1] == '/')
            end--;
        if (!host_port(a, rest, n, &e, why))
            return false;
        e.path = arena_strndup(a, rest + n, end - n);
        if (!e.port) {
            *why = "it has no port (usually 2376 with TLS, or 2375 without TLS)";
            return false;
        }
    } else if (!strncmp(url, "ssh://", 6)) {
        e.kind = ENDPOINT_SSH;
        const char *rest = url + 6, *slash = strchr(rest, '/');
        size_t n = slash ? (size_t)(slash - rest) : strlen(rest);
        const char *at = memrchr(rest, '@', n); /* a user name can contain a domain, as in ann@example.com */
        if (at) {
            e.user = unescape(a, rest, (size_t)(at - rest));
            n -= (size_t)(at + 1 - rest);
            rest = at + 1;
        }
        if (e.user && (!*e.user || *e.user == '-')) {
            *why = "its user is empty or begins with '-'";
            return false;
        }
        if (e.user && strchr(e.user, ':')) { /* other users of this machine could read the password in the arguments of ssh (proc(5)) */
            *why = "ssh cannot use a password in a URL. Use a key";
            return false;
        }
        if (!host_port(a, rest, n, &e, why))
            return false;
        e.path = slash && slash[1] ? arena_strdup(a, slash) : default_socket;
        if (strchr(e.path, ':')) { /* in ssh -L, a colon separates the two sockets (ssh(1)) */
            *why = "the path of its socket must not contain ':'";
            return false;
        }
    } else {
        *why = "it must begin with unix://, tcp:// or ssh://";
        return false;
    }
    *ret = e;
    return true;
}

size_t endpoint_ssh_words(const struct endpoint *e, struct arena *a, const char *ssh_config, size_t room, const char ***ret) {
    static const char *const options[] = {"ssh", "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=yes", "-o", "ConnectTimeout=5",
                                          "-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=3"};
    const size_t n = sizeof options / sizeof *options;
    const char **words = arena_array(a, const char *, n + room + 8);
    size_t k = 0;
    for (; k < n; k++)
        words[k] = options[k];
    if (ssh_config) {
        words[k++] = "-F";
        words[k++] = ssh_config;
    }
    if (e->port) {
        words[k++] = "-p";
        words[k++] = e->port;
    }
    if (e->user) {
        words[k++] = "-l";
        words[k++] = e->user;
    }
    *ret = words;
    return k;
}

/* Keeps the last line of ssh's stderr, because quorate assumes that this line explains the error. Example: "user@host: Permission denied (publickey)." */
static void ssh_says(void *ud, bool is_err, const char *line, size_t len) {
    struct endpoint *e = ud;
    while (len && isspace((unsigned char)line[len - 1]))
        len--;
    if (is_err && len)
        snprintf(e->said, sizeof e->said, "%.*s", (int)len, line);
}

static void ssh_ended(void *ud, const struct process_result *r) {
    struct endpoint *e = ud;
    e->ssh = NULL;
    e->ended = true;
    if (r->error)
        snprintf(e->why, sizeof e->why, "quorate needs the program ssh (package openssh-client), but could not start it: %s", r->error);
    else if (*e->said)
        snprintf(e->why, sizeof e->why, "%s%s", strncmp(e->said, "ssh: ", 5) ? "ssh: " : "", e->said);
    else if (r->signal)
        snprintf(e->why, sizeof e->why, "signal %d ended ssh", r->signal);
    else
        snprintf(e->why, sizeof e->why, "ssh ended with status %d", r->exit_status);
}

/* Returns the path of the control socket, or NULL if ssh cannot use this path. ssh first creates the socket under a temporary name that is 17 bytes longer. If
 * the temporary name is too long for a socket, ssh exits (muxserver_listen in OpenSSH's mux.c). In the path, ssh also expands tokens that begin with '%'
 * (ssh_config(5)). */
static const char *control_socket(struct arena *a, const char *local) {
    const size_t most = sizeof((struct sockaddr_un *)0)->sun_path - 18;
    const char *path = arena_printf(a, "%s.ssh", local);
    return strlen(path) < most && !strchr(path, '%') ? path : NULL;
}

void endpoint_forward(struct endpoint *e, struct loop *l, struct arena *a, const char *local, const char *ssh_config) {
    if (e->ssh)
        return;
    const char **words;
    size_t k = endpoint_ssh_words(e, a, ssh_config, 16, &words);
    e->control = control_socket(a, local);
    words[k++] = "-N";
    words[k++] = "-o";
    words[k++] = "ExitOnForwardFailure=yes";
    words[k++] = "-o";
    words[k++] = "StreamLocalBindUnlink=yes";
    /* do not share the connection of another ssh process, because that process could keep forwarding the socket after quorate has ended */
    words[k++] = "-o";
    words[k++] = e->control ? "ControlMaster=yes" : "ControlMaster=no";
    words[k++] = "-o";
    words[k++] = arena_printf(a, "ControlPath=%s", e->control ? e->control : "none");
    words[k++] = "-o";
    words[k++] = "ControlPersist=no";
    words[k++] = "-L";
    words[k++] = arena_printf(a, "%s:%s", local, e->path);
    words[k++] = e->host;
    e->local = local;
    e->ended = false;
    e->said[0] = e->why[0] = 0;
    const struct process_spec spec = {.argv = words, .max_output = 4096, .line = ssh_says, .done = ssh_ended, .ud = e};
    e->ssh = process_start(l, &spec);
}

void endpoint_close(struct endpoint *e) {
    if (e->ssh)
        process_drop(e->ssh);
    e->ssh = NULL;
    if (e->local)
        unlink(e->local);
    if (e->control)
        unlink(e->control);
}
