/* Turns the key `ssh` of a node into arguments for the ssh program. */
#include "runbook/site/node.h"

#include "base/redact.h"
#include "value/file.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* The options of ssh(1) that choose how to connect. quorate sets the others itself, for example for terminals and forwarding. */
static const char plain_options[] = "46AaCKkXxY", valued_options[] = "BbcFIiJlmop";

struct words {
    struct arena *arena;
    const char **list;
    size_t n, cap;
};

static void add(struct words *w, const char *word) {
    *arena_push(w->arena, w->list, w->n, w->cap) = word;
}

/* Splits the text at spaces outside of quotes. Returns false if a quote is not closed. */
static bool split(const char *text, struct words *w) {
    char *to = arena_alloc(w->arena, strlen(text) + 1);
    for (;;) {
        text += strspn(text, " \t\n");
        if (!*text)
            return true;
        add(w, to);
        char quote = 0;
        for (; *text && (quote || !strchr(" \t\n", *text)); text++)
            if (*text == quote)
                quote = 0;
            else if (!quote && (*text == '"' || *text == '\''))
                quote = *text;
            else
                *to++ = *text;
        if (quote)
            return false;
        to++;
    }
}

static void add_option(struct words *w, char letter, const char *value, const char *dir) {
    const char *home = getenv("HOME");
    if (!value)
        return;
    if (letter == 'i' || (letter == 'F' && strcmp(value, "none")))
        value = home && !strncmp(value, "~/", 2) ? path_join(w->arena, home, value + 2) : path_join(w->arena, dir, value);
    add(w, arena_printf(w->arena, "-%c", letter));
    add(w, value);
}

static bool is_port(const char *s) {
    return *s && strlen(s) <= 5 && !s[strspn(s, "0123456789")] && strtol(s, NULL, 10) >= 1 && strtol(s, NULL, 10) <= 65535;
}

/* Adds [USER@]HOST or ssh://[USER@]HOST[:PORT], and ends the list. Returns a mistake, or NULL. */
static const char *add_destination(struct words *w, const char *text) {
    const bool is_url = !strncmp(text, "ssh://", 6);
    char *user = arena_strdup(w->arena, text + (is_url ? 6 : 0)), *at = strrchr(user, '@'), *host = at ? at + 1 : user;
    if (at) {
        *at = 0;
        if (strchr(user, ':')) {
            redact_url(is_url ? text : arena_printf(w->arena, "ssh://%s", text));
            return "ssh cannot use a password from the site file. Use a key";
        }
        if (!*user || *user == '-')
            return "its user is empty or begins with '-'";
        add_option(w, 'l', user, NULL);
    }
    char *close = *host == '[' ? strchr(host, ']') : NULL, *colon = strchr(close ? close : host, ':');
    if (colon && !strchr(colon + 1, ':')) { /* an IPv6 address has at least two colons */
        if (!is_port(colon + 1))
            return "its port is not a number from 1 to 65535";
        *colon = 0;
        add_option(w, 'p', colon + 1, NULL);
    }
    if (close) {
        *close = 0;
        host++;
    }
    if (!*host || *host == '-')
        return "its host is empty or begins with '-'";
    for (const char *s = host; *s; s++)
        if (isspace((unsigned char)*s) || iscntrl((unsigned char)*s) || *s == '/')
            return "its host contains a space, a slash or a control character";
    add(w, host);
    add(w, NULL);
    return NULL;
}

static const char *read_line(struct words *w, const char *text, const char *dir) {
    struct words typed = {.arena = w->arena};
    const char *destination = NULL;
    if (!split(text, &typed))
        return "a quote is not closed";
    for (size_t i = 0; i < typed.n; i++) {
        const char *word = typed.list[i];
        if (*word != '-' && destination)
            return arena_printf(w->arena, "it has a second word '%s'. Write only the options and the host", word);
        if (*word != '-') {
            destination = word;
            continue;
        }
        const char *letter = word + 1;
        for (; *letter && strchr(plain_options, *letter); letter++)
            add(w, arena_printf(w->arena, "-%c", *letter));
        if (!*letter)
            continue;
        if (!strchr(valued_options, *letter))
            return arena_printf(w->arena, "quorate cannot use the option -%c", *letter);
        if (!letter[1] && i + 1 == typed.n)
            return arena_printf(w->arena, "the option -%c has no value", *letter);
        const char *value = letter[1] ? letter + 1 : typed.list[++i];
        if (*letter == 'p' && !is_port(value))
            return "its port is not a number from 1 to 65535";
        add_option(w, *letter, value, dir);
    }
    return destination ? add_destination(w, destination) : "it has no host";
}

static const char *read_map(struct words *w, const struct val *ssh, const char *dir) {
    const char *port = val_get(ssh, "port") ? val_cstr(val_as_text(w->arena, val_get(ssh, "port"))) : NULL;
    const char *host = val_get_str(ssh, "host", NULL), *user = val_get_str(ssh, "user", NULL);
    if (!host)
        return "it has no 'host'";
    if (port && !is_port(port))
        return "its port is not a number from 1 to 65535";
    if (user && (!*user || *user == '-'))
        return "its user is empty or begins with '-'";
    add_option(w, 'F', val_get_str(ssh, "config", NULL), dir);
    add_option(w, 'i', val_get_str(ssh, "key", NULL), dir);
    add_option(w, 'p', port, dir);
    add_option(w, 'l', user, dir);
    return read_line(w, host, dir);
}

const char **site_ssh_read(struct arena *a, const struct val *ssh, const char *dir, struct err *err) {
    struct words w = {.arena = a};
    if (!ssh || (val_is(ssh, VAL_MAP) && val_len(ssh) == (val_get(ssh, "config") ? 1 : 0))) /* only settings for ssh:// URLs */
        return NULL;
    const char *mistake = val_cstr(ssh) ? read_line(&w, val_cstr(ssh), dir) : read_map(&w, ssh, dir);
    if (!mistake)
        return w.list;
    diag_note(err, err_add(err, ssh->mark, "bad-value", "'ssh' is not valid: %s", mistake),
              "examples: deploy@app1.example.org, \"-p 2222 -J bastion app1\", { host: app1, config: ssh_config }");
    return NULL;
}
