#include "docker/site/new_site.h"

#include "base/redact.h"
#include "session/session.h"
#include "session/new_repository.h"
#include "docker/engine_choice.h"
#include "ui/out.h"
#include "value/file.h"
#include "value/json.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* Finds the machines of a swarm. Asks one engine for the other machines, tries to reach each of them, and writes the site file. */

/* The timeouts of GET /info and GET /nodes. Without a leader, GET /nodes can take over 20 s (seen on Docker Engine 20.10.24), so quorate stops waiting
 * earlier. */
static const int64_t info_ms = 20 * 1000, nodes_ms = 10 * 1000;
/* maximum number of machines that quorate tries at the same time. Each machine can need two ssh processes, and all processes must connect before the timeout */
static const size_t most_at_once = 50;

struct search {
    struct app *c;
    struct machines all;
    struct endpoint from;
    struct tls_files tls;
    const char *nodes_why; /* the reason why the first request for the list of nodes failed, or NULL */
    const char *state;     /* LocalNodeState in the GET /info answer of the first engine, such as "active", "inactive" or "locked" */
    bool listed;
    size_t open; /* number of running requests */
};

struct answer {
    struct search *s;
    const char *path;
    const struct val *body; /* NULL: the request failed, and `why` has the reason */
    const char *why;
};

static void on_answer(void *ud, const struct http_result *r) {
    struct answer *an = ud;
    struct arena *a = an->s->c->arena;
    const struct val *v = NULL;
    an->s->open--;
    if (r->failure != HTTP_OK) {
        an->why = arena_strdup(a, r->message);
    } else if (!json_parse(a, "the engine's answer", r->body, r->len, &v, err_new(a))) {
        an->why = arena_printf(a, "the answer to GET %s has the HTTP status %ld, but is not JSON", an->path, r->status);
    } else if (r->status != 200) {
        an->why = arena_printf(a, "the answer to GET %s has the HTTP status %ld: %s", an->path, r->status, val_get_str(v, "message", ""));
    } else {
        an->body = v;
    }
}

static struct answer *ask(struct search *s, const char *engine, const char *path, int64_t timeout_ms) {
    struct answer *an = arena_new_of(s->c->arena, struct answer);
    an->s = s;
    an->path = path;
    s->open++;
    engines_call(s->c->engines, &(struct engine_call){.node = engine, .method = "GET", .path = path, .timeout_ms = timeout_ms, .done = on_answer, .ud = an});
    return an;
}

static void wait_all(struct search *s) {
    while (s->open && loop_once(s->c->loop)) {
    }
}

/* Returns the name under which c->engines has the URL m->ways[way]. Adds the URL to c->engines if necessary. */
static const char *engine_of(struct search *s, const struct machine *m, size_t way) {
    const char *name = arena_printf(s->c->arena, "%s#%zu", m->id, way);
    if (!engines_has(s->c->engines, name)) {
        const char *const urls[] = {m->ways[way], NULL};
        engines_add(s->c->engines, &(struct engine_spec){.name = name, .endpoints = urls, .ca = s->tls.ca, .cert = s->tls.cert, .key = s->tls.key,
                                                         .insecure = s->tls.insecure});
    }
    return name;
}

/* Asks a manager for the list of nodes. GET /info only has the IDs and addresses of other managers (RemoteManagers in the Docker Engine API 1.41). The list of
 * nodes also has workers, host names and labels. */
static void list_nodes(struct search *s, const struct machine *m, size_t way) {
    const struct answer *an = ask(s, engine_of(s, m, way), "/nodes", nodes_ms);
    wait_all(s);
    s->listed = val_is(an->body, VAL_LIST);
    if (s->listed)
        machines_add_nodes(&s->all, an->body);
    else if (!s->nodes_why)
        s->nodes_why = an->why ? an->why : "the manager did not answer with a list";
}

static bool is_manager(const struct val *info) {
    return val_get_bool(val_get(info, "Swarm"), "ControlAvailable", false);
}

/* Checks the answer from one URL of a machine, because another machine could be using the URL now. */
static void judge(struct search *s, struct machine *m, size_t way, const struct answer *an) {
    struct arena *a = s->c->arena;
    const char *id = val_get_str(val_get(an->body, "Swarm"), "NodeID", "");
    if (!an->body) {
        const size_t n = strlen(m->ways[way]); /* the reason can already begin with the URL */
        m->whys[way] = !strncmp(an->why, m->ways[way], n) ? an->why : arena_printf(a, "%s: %s", m->ways[way], an->why);
    } else if (*id && strcmp(id, m->id) != 0) {
        m->whys[way] = arena_printf(a, "%s: another machine answers there, %s (node %s)", m->ways[way], val_get_str(an->body, "Name", "?"), id);
        m->other = id;
    } else if (!m->way) {
        m->way = m->ways[way];
        if (*id)
            machines_add_info(&s->all, an->body);
        else
            m->host = val_get_str(an->body, "Name", m->host);
        if (!s->listed && is_manager(an->body))
            list_nodes(s, m, way);
    }
}

/* Sends requests to at most 50 machines that quorate has not tried to reach yet. The answers can list more machines. Returns false if there was no machine to
 * try. */
static bool try_new(struct search *s) {
    const size_t n = s->all.n;
    struct answer *(*answers)[max_ways] = arena_alloc(s->c->arena, (n + 1) * sizeof *answers);
    size_t tried = 0;
    for (size_t i = 0; i < n; i++) {
        struct machine *m = s->all.items[i];
        if (m->asked || tried == most_at_once)
            continue;
        m->asked = true;
        tried++;
        machine_find_ways(&s->all, m, &s->from, tls_is_used(&s->tls));
        for (size_t k = 0; k < m->nways; k++)
            answers[i][k] = ask(s, engine_of(s, m, k), "/info", info_ms);
    }
    if (tried)
        out_printf(stderr, "quorate: trying to reach %zu more machine%s\n", tried, tried == 1 ? "" : "s");
    wait_all(s);
    for (size_t i = n; i-- > 0;) {
        struct machine *m = s->all.items[i];
        for (size_t k = 0; k < m->nways; k++)
            if (answers[i][k])
                judge(s, m, k, answers[i][k]);
    }
    return tried > 0;
}

/* See is_podman in stdlib/swarm/internal.lua. */
static bool is_podman(const struct val *version) {
    const struct val *parts = val_get(version, "Components");
    for (size_t i = 0; val_is(parts, VAL_LIST) && i < val_len(parts); i++)
        if (!strcmp(val_get_str(val_at(parts, i), "Name", ""), "Podman Engine"))
            return true;
    return false;
}

/* Finds all machines, beginning with the first engine. On failure, returns false with an error in c->err. */
static bool search(struct search *s) {
    struct app *c = s->c;
    const struct answer *an = ask(s, c->choice.name, "/info", info_ms), *version = ask(s, c->choice.name, "/version", info_ms);
    wait_all(s);
    if (is_podman(version->body)) {
        struct diag *d = err_add(c->err, mark_none(), "no-engine", "%s is Podman, which has no Swarm", s->from.url);
        diag_hint(c->err, d, "choose a Docker engine of the swarm with --from");
        return false;
    }
    if (!an->body) {
        const bool named = !strncmp(an->why, s->from.url, strlen(s->from.url));
        struct diag *d = err_add(c->err, mark_none(), "no-engine", "the engine gave no usable answer (%s%s%s)", named ? "" : s->from.url, named ? "" : ": ", an->why);
        diag_hint(c->err, d, "choose another engine of the swarm with --from");
        return false;
    }
    struct machine *self = machines_add_info(&s->all, an->body);
    self->asked = true;
    self->way = self->ways[self->nways++] = s->from.url;
    if (!self->address && s->from.kind != ENDPOINT_UNIX && strcmp(s->from.host, "localhost") && strncmp(s->from.host, "127.", 4) && strcmp(s->from.host, "::1"))
        self->address = s->from.host;
    if (is_manager(an->body))
        list_nodes(s, self, 0);
    while (try_new(s)) {
    }
    machines_leave_out_old(&s->all);
    machines_name(&s->all);
    s->state = val_get_str(val_get(an->body, "Swarm"), "LocalNodeState", "inactive");
    return true;
}

/* ---- output ---- */

static void print_table(const struct machines *all, struct buf *out) {
    size_t width = 0, answer = 0;
    for (size_t i = 0; i < all->n; i++) {
        const size_t n = strlen(all->items[i]->name);
        width = n > width ? n : width;
        answer += all->items[i]->way != NULL;
    }
    buf_printf(out, "%zu of %zu engines answer:\n", answer, all->n);
    for (size_t i = 0; i < all->n; i++) {
        const struct machine *m = all->items[i];
        buf_printf(out, "  %-*s  %s%s\n", (int)width, m->name, m->way ? "answers    " : m->nways ? "NO ANSWER" : "NO ANSWER  the address is not known",
                   m->way ? m->way : "");
        for (size_t k = 0; !m->way && k < m->nways; k++) {
            buf_addrep(out, ' ', width + 4);
            buf_add_visible(out, m->whys[k], strlen(m->whys[k]));
            buf_addc(out, '\n');
        }
    }
}

/* Returns the name of the file or folder, up to its first dot. If this name is empty, "-" or "site", returns "swarm-of-" and the name of the first machine. */
static const char *site_name(struct arena *a, const char *target, const struct machine *first) {
    const char *base = target;
    for (const char *p = target; *p; p++)
        if (*p == '/' && p[1] && p[1] != '/')
            base = p + 1;
    const char *name = arena_strndup(a, base, strcspn(base, "./"));
    return *name && strcmp(name, "-") && strcmp(name, "site") ? name : arena_printf(a, "swarm-of-%s", first->name);
}

/* Returns a sentence that explains why machines could be missing in the site file, or NULL. */
static const char *missing_text(const struct search *s) {
    if (s->listed)
        return NULL;
    if (!strcmp(s->state, "inactive"))
        return "The engine is not in a swarm, so it knows no other machines.";
    if (!strcmp(s->state, "locked"))
        return "The swarm is locked, so the engine does not name the other machines. Add these machines by hand, or unlock the swarm (docker swarm unlock) and "
               "create the file again.";
    return arena_printf(s->c->arena, "Workers could be missing, because no manager could list the nodes: %s", s->nodes_why ? s->nodes_why : "no manager answers");
}

static bool names_folder(const char *target) {
    const char *dot = strrchr(target, '.');
    return strcmp(target, "-") && (!dot || (strcmp(dot, ".yaml") && strcmp(dot, ".yml")));
}

static int write_site(struct search *s, const char *target) {
    struct app *c = s->c;
    const bool piped = !strcmp(target, "-"), is_folder = names_folder(target);
    const char *missing = missing_text(s), *file = is_folder ? path_join(c->arena, target, "site.yaml") : target;
    struct buf text = BUF_INIT, table = BUF_INIT;
    machines_print(&s->all, site_name(c->arena, target, s->all.items[0]), missing, &s->tls, &text);
    print_table(&s->all, &table);
    struct site *site;
    bool ok = true;
    if (piped)
        out_buf(stdout, &text);
    else
        ok = (is_folder ? repository_write(c, target, text.data) : file_write_there(file, 0644, text.data, text.len, c->err)) &&
             site_load(c->arena, file, engines_check_url, &site, c->err);
    if (ok) {
        FILE *to = piped ? stderr : stdout;
        if (missing)
            out_printf(to, "%s\n", missing);
        out_buf(to, &table);
        if (is_folder) {
            repository_finish(c, target);
        } else if (!piped) {
            out_printf(to, "quorate created %s. If an engine does not answer, correct its URL in this file. Then run:\n", file);
            out_printf(to, "  quorate diagnose --site %s\n", arena_shell_word(c->arena, file));
        }
    }
    buf_done(&text);
    buf_done(&table);
    return app_report(c);
}

/* Creates a repository without asking an engine. The example nodes have no URL, because an example address could belong to a real machine. */
static int write_example(struct app *c, const char *dir) {
    static const char head[] = "# Replace the name and the nodes. `quorate new site - --from ENGINE` prints them for your swarm. `quorate doc site` lists all keys.\n"
                               "site: example\n"
                               "nodes:\n"
                               "  node1: {}                    # such as { engine: \"ssh://root@10.0.0.1\", address: 10.0.0.1 }\n"
                               "  node2: {}\n"
                               "  node3: {}\n";
    if (repository_write(c, dir, head)) {
        out_adds(stdout, "The nodes are examples, because you did not name an engine with --from.\n");
        repository_finish(c, dir);
    }
    return app_report(c);
}

static bool check_target(struct app *c, const char *target) {
    struct stat st;
    if (names_folder(target))
        return repository_check_folder(c, target);
    if (strcmp(target, "-") && !lstat(target, &st))
        diag_hint(c->err, err_add(c->err, mark_none(), "file", "'%s' exists already", target), "choose another file: quorate new site FILE.yaml");
    return !c->err->nerrors;
}

static const char *absolute(struct arena *a, const char *path) {
    char *real = path ? realpath(path, NULL) : NULL;
    const char *ret = real ? arena_strdup(a, real) : path;
    free(real);
    return ret;
}

int new_site(struct app *c) {
    const char *target = c->argc > 1 ? c->argv[1] : path_yaml(c->arena, "site"), *why;
    const char *const from[] = {c->opt.from, NULL};
    struct search s = {.c = c, .all = {.arena = c->arena}};
    const struct engine_spec *first = &c->choice;
    if (!check_target(c, target))
        return app_report(c);
    if (names_folder(target) && !c->opt.from)
        return write_example(c, target);
    if (c->opt.from && !endpoint_parse(c->arena, c->opt.from, &s.from, &why)) {
        redact_url(c->opt.from);
        struct diag *d = err_add(c->err, mark_none(), "usage", "'%s' is not the URL of an engine: %s", c->opt.from, why);
        diag_note(c->err, d, "accepted: unix://PATH, tcp://HOST:PORT, ssh://[USER@]HOST[:PORT][/PATH]");
        return app_report(c);
    }
    if (c->opt.from) {
        c->choice.endpoints = from;
        engine_tls_from_env(c->arena, &c->choice);
    }
    if (!app_engines(c) || !endpoint_parse(c->arena, first->endpoints[0], &s.from, &why))
        return app_report(c);
    s.tls = (struct tls_files){absolute(c->arena, first->ca), absolute(c->arena, first->cert), absolute(c->arena, first->key), first->insecure};
    return search(&s) ? write_site(&s, target) : app_report(c);
}
