#include "docker/tunnel.h"

#include "io/shell/script.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

static const int64_t check_ms = 10 * 1000;

/* sshd gives the same answer for a forbidden forwarding and for a missing socket (server_request_direct_streamlocal in
 * serverloop.c). */
enum { status_missing = 71, status_forbidden, status_no_client, status_ssh = 255 };
static const char check_script[] = "export LC_ALL=C; ls -dL -- \"$1\" >/dev/null || exit 71; [ -w \"$1\" ] || exit 72; "
                                   "command -v docker >/dev/null || exit 73; exec docker -H \"unix://$1\" system dial-stdio";

static void on_forward(void *ud, const struct ssh_result *r) {
    struct tunnel *t = ud;
    t->request = NULL;
    if (r->failure) {
        const bool is_refused = r->failure->cause == SSH_LOGIN || r->failure->cause == SSH_HOST_KEY;
        t->done(t->ud, r->failure->text, (struct engine_signs){.is_refused = is_refused});
        return;
    }
    t->local = t->relay ? t->relay_path : r->socket;
    t->done(t->ud, NULL, (struct engine_signs){0});
}

/* Also asks for the forwarding if the relay is in use, because this reports a failed login and keeps the login open. */
void tunnel_open(struct tunnel *t) {
    t->request = ssh_start(t->host, &(struct ssh_spec){.socket = t->remote, .done = on_forward, .ud = t});
}

static bool start_relay(struct tunnel *t) {
    const char *const argv[] = {"docker", "-H", arena_printf(t->arena, "unix://%s", t->remote), "system", "dial-stdio", NULL};
    t->relay_path = ssh_new_socket(shells_ssh(t->shells));
    t->relay = ssh_relay_new(t->loop, t->host, t->relay_path, shell_line(t->arena, argv));
    if (t->relay)
        t->local = t->relay_path;
    return t->relay != NULL;
}

static void on_checked(void *ud, const struct shell_result *r) {
    struct tunnel *t = ud;
    const struct process_result *p = &r->process;
    const char *said = p->error ? p->error : p->err.data, *cause = NULL;
    const bool is_missing = p->exit_status == status_missing && strstr(said, "No such file");
    const bool is_stopped = p->exit_status == 1 && strstr(said, "connection refused");
    char why[600];
    t->check = NULL;
    if (r->stage == SHELL_CONNECT && r->cause != SSH_LOGIN) { /* the connection has ended since tunnel_open */
        t->done(t->ud, said, (struct engine_signs){.is_refused = r->cause == SSH_HOST_KEY});
        return;
    }
    if (p->exit_status == 0 && t->relay)
        cause = "the connection was closed without an answer";
    else if (p->exit_status == 0 && !start_relay(t))
        cause = strerror(errno);
    else if (is_missing)
        cause = "there is no such socket";
    else if (is_stopped)
        cause = "connection refused";
    else if (p->exit_status == status_forbidden)
        cause = "permission denied. The user may need the group docker";
    else if (p->exit_status == status_no_client)
        cause = "the engine has stopped, or sshd forbids forwarding. Without forwarding, quorate needs the program docker on the "
                "machine";
    else if (p->exit_status)
        cause = *said ? said : "forwarding has failed, and so has docker system dial-stdio";
    if (cause)
        snprintf(why, sizeof why, "the ssh connection works, but %s does not answer there: %.300s", t->remote, cause);
    /* Without a docker client that has dial-stdio (18.09), only the failed forwarding shows that the engine has stopped. */
    const bool is_closed = is_missing || (p->exit_status > 0 && !p->error && p->exit_status != status_missing &&
                                          p->exit_status != status_forbidden && p->exit_status != status_ssh);
    t->done(t->ud, cause ? why : NULL, (struct engine_signs){.is_refused = !is_missing && !is_stopped, .is_closed = is_closed});
}

void tunnel_repair(struct tunnel *t) {
    const char *const argv[] = {"sh", "-c", check_script, "sh", t->remote, NULL};
    t->check =
        shell_start(t->shells, &(struct shell_spec){.host = t->host,
                                                    .done = on_checked,
                                                    .process = {.argv = argv, .timeout_ms = check_ms, .grace_ms = 500, .ud = t}});
}

void tunnel_stop(struct tunnel *t) {
    if (t->request)
        ssh_drop(t->request);
    if (t->check)
        shell_drop(t->check);
    t->request = NULL;
    t->check = NULL;
}

void tunnel_close(struct tunnel *t) {
    tunnel_stop(t);
    if (t->relay)
        ssh_relay_free(t->relay);
    t->relay = NULL;
}
