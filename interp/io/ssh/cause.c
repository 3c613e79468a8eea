#define _GNU_SOURCE 1 /* memmem */

#include "io/ssh/cause.h"

#include <stdio.h>
#include <string.h>

/* The messages of ssh, which are never translated (OpenSSH 9.2: sshconnect.c, sshconnect2.c, kex.c and channels.c). The first
 * match counts. A line matches if it contains `text` and `more`. */
static const struct message {
    const char *text, *more;
    enum ssh_cause cause;
    bool may_pass;
} messages[] = {
    /* a jump host reports why it cannot reach the machine */
    {"open failed: connect failed", "Connection refused", SSH_REFUSED, false},
    {"open failed: connect failed", "No route to host", SSH_UNREACHABLE, false},
    {"open failed: connect failed", "timed out", SSH_UNREACHABLE, false},
    {"open failed: ", "", SSH_OTHER, false},
    {"Host key verification failed", "", SSH_HOST_KEY, false},
    {"Permission denied (", "", SSH_LOGIN, false},
    {"Too many authentication failures", "", SSH_LOGIN, false},
    {"Unable to negotiate with ", "", SSH_LOGIN, false},
    {"ssh: Could not resolve hostname", "", SSH_RESOLVE, false},
    {"ssh: connect to host", "Connection refused", SSH_REFUSED, false},
    {"ssh: connect to host", "No route to host", SSH_UNREACHABLE, false},
    {"ssh: connect to host", "timed out", SSH_UNREACHABLE, false},
    {"ssh: connect to host", "Network is unreachable", SSH_UNREACHABLE, false},
    {"ssh: connect to host", "Host is down", SSH_UNREACHABLE, false},
    {"ssh: connect to host", "", SSH_OTHER, false},
    /* With a proxy, ssh knows no address. Without one, a missing banner proves that the machine has accepted the connection. */
    {"Connection to UNKNOWN port 65535 timed out", "", SSH_SILENT, false},
    {"timed out during banner exchange", "", SSH_OTHER, false},
    {"_exchange_identification: ", "", SSH_OTHER, true},
    {"Connection closed by ", " port ", SSH_OTHER, true},
    {"Connection reset by ", " port ", SSH_OTHER, true},
    {"Connection to ", " timed out", SSH_OTHER, false},
};

static bool contains(const char *line, size_t len, const char *text) {
    return memmem(line, len, text, strlen(text)) != NULL;
}

/* Returns the last line that is not empty and contains both texts, or NULL. */
static const char *find_line(const char *output, const char *text, const char *more) {
    const char *found = NULL;
    while (*(output += strspn(output, " \r\n"))) {
        const size_t len = strcspn(output, "\r\n");
        if (contains(output, len, text) && contains(output, len, more))
            found = output;
        output += len;
    }
    return found;
}

static void set_text(struct ssh_failure *f, const char *prefix, const char *line) {
    line += strncmp(line, "ssh: ", 5) ? 0 : 5;
    snprintf(f->text, sizeof f->text, "ssh: %s%.*s", prefix, (int)strcspn(line, "\r\n"), line);
}

struct ssh_failure ssh_failure_of(const char *output) {
    struct ssh_failure f = {.cause = SSH_OTHER};
    for (const struct message *m = messages; m < messages + sizeof messages / sizeof *messages; m++) {
        const char *line = find_line(output, m->text, m->more);
        if (!line)
            continue;
        /* If a second ssh has lost its proxy afterwards, the line is about the jump host, and proves nothing about the
         * machine. */
        const bool is_of_jump_host = !m->may_pass && !strstr(m->text, "open failed") &&
                                     (strstr(line, "_exchange_identification: ") || strstr(line, "closed by UNKNOWN"));
        f = (struct ssh_failure){.cause = is_of_jump_host ? SSH_OTHER : m->cause, .is_recognized = true, .may_pass = m->may_pass};
        set_text(&f, is_of_jump_host ? "the jump host failed: " : "", line);
        if (f.cause == SSH_SILENT)
            snprintf(f.text, sizeof f.text, "ssh: no answer through the jump host (timeout during the banner exchange)");
        if (f.cause == SSH_HOST_KEY)
            snprintf(f.text, sizeof f.text, "ssh: Host key verification failed. %s",
                     strstr(output, "HAS CHANGED") ? "The key differs from the key in known_hosts"
                                                   : "To check and accept the key, log in once with ssh");
        return f;
    }
    const char *last = find_line(output, "", "");
    if (last)
        set_text(&f, "", last);
    return f;
}

/* With a proxy, ssh prints only the second line (OpenSSH 9.2: sshconnect.c, kex.c). */
bool ssh_shows_contact(const char *line, size_t len) {
    return contains(line, len, "Connection established") || contains(line, len, "Remote protocol version");
}

const char *ssh_cause_name(enum ssh_cause c) {
    static const char *const names[] = {"ok", "resolve", "unreachable", "refused", "host_key", "login", "other", "silent"};
    return names[c];
}
