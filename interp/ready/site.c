#include "ready/ready.h"

#include "lock/shell_wire.h"
#include "runbook/site/clusters.h"
#include "session/advice/unfinished.h"
#include "session/checks/addresses.h"
#include "session/checks/syntax.h"
#include "session/drilled.h"
#include "session/locks/lock.h"
#include "value/file.h"

#include <errno.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

static const int64_t longest_run_ms = 24 * 3600 * 1000; /* an older lock from another machine counts as left behind */
static const unsigned long long least_free_bytes = 1 << 20;

/* A run creates the missing folders, and SQLite creates files beside the journal. */
static void check_journal_file(struct checker *k, struct row *row, const char *path) {
    const char *folder = path_dir(k->arena, path);
    struct statvfs disk;
    while (access(folder, F_OK) && errno == ENOENT && strcmp(folder, path_dir(k->arena, folder)) != 0)
        folder = path_dir(k->arena, folder);
    if ((access(path, W_OK) && errno != ENOENT) || access(folder, W_OK | X_OK))
        add_problem(k, row, "journal", "quorate cannot write the journal %s: %s. Give this user the right to write "
                    "there, or change 'store' in the site", path, strerror(errno));
    else if (!statvfs(folder, &disk) && (unsigned long long)disk.f_bavail * disk.f_frsize < least_free_bytes)
        add_problem(k, row, "journal", "the disk of the journal %s is full. Free space in %s on this machine", path, folder);
}

static void check_journal_and_lock(struct checker *k, struct row *row) {
    struct app *c = k->app;
    struct mark at;
    const char *url = app_store(c, &at), *path = strncmp(url, "sqlite:", 7) ? NULL : url + 7;
    const struct unfinished u = unfinished_find(c);
    if (u.unread)
        add_problem(k, row, "journal", "%s", u.unread);
    else if (!path)
        add_unchecked(k, row, "journal", "whether quorate may write to the journal %s", url);
    else if (strcmp(path, ":memory:") != 0)
        check_journal_file(k, row, path);
    for (size_t i = 0; i < u.nothers; i++)
        if (!strcmp(u.others[i].state, "died"))
            add_problem(k, row, "lock", "%s %s", u.others[i].text, u.others[i].command);
    if (!u.id || !(u.holder || u.is_midway || !strcmp(u.state, "died")))
        return;
    const enum owner_life life = u.holder ? lock_process(u.holder) : OWNER_GONE;
    const bool is_recent = u.holder && k->report.began_at - u.holder->since < longest_run_ms;
    if (!strcmp(u.state, "running") || life == OWNER_ALIVE || (life != OWNER_GONE && is_recent))
        add_unchecked(k, row, "lock", "the state after the run %s, which holds the lock now", u.id);
    else
        add_problem(k, row, "lock", "%s %s", u.text, u.command);
}

/* The mark permits a drill from any site file with that name, so it must not stay on a machine in production. */
static void check_marks(struct checker *k, struct row *row) {
    struct arena *a = k->arena;
    struct map *readings = map_new(a);
    struct val *words = val_list_new(a), *with = val_map_new(a);
    val_list_add(a, words, val_str(a, "cat"));
    val_list_add(a, words, val_str(a, MARK_FILE));
    val_map_set(a, with, "command", words);
    for (struct map_iter i = map_iter(k->logins); map_next(&i);)
        if (!((const struct request *)i.value)->failure)
            map_put(readings, i.key, requests_add_command(k->requests, i.key, val_map_with(a, with, "on", val_str(a, i.key))));
    requests_run(k->requests);
    const struct remark marked = {.is_warning = true, .code = "disposable", .before = "a drill may destroy ",
                                  .after = ". The site has no `drills`, so remove the mark there: sudo rm " MARK_FILE};
    const struct remark unread = {.code = "disposable", .before = "the file " MARK_FILE " on "};
    for (struct map_iter i = map_iter(readings); map_next(&i);) {
        const struct request *q = i.value;
        if (!q->failure || !q->outputs || val_get_str(q->outputs, "error", NULL))
            row_add_remark(&k->report, row, q->failure ? unread : marked, i.key);
    }
}

static void check_lock_folders(struct checker *k, struct row *row) {
    static const struct gap {
        const char *answer;
        bool is_problem;
        const char *text;
    } gaps[] = {
        {"private\n", true, ", so the lock does not keep out a colleague with another login"},
        {"until-logout\n", true, ". After your logout, a colleague with another login sees neither the lock nor earlier "
                                 "promotions"},
        {"until-reboot\n", false, ". After a reboot, a colleague with another login sees neither the lock nor earlier "
                                  "promotions. Run there: " LOCK_LASTING_COMMAND},
    };
    struct arena *a = k->arena;
    const struct val *members = site_cluster_hosts(a, k->app->site);
    struct map *readings = map_new(a);
    struct val *words = val_list_new(a), *with = val_map_new(a);
    for (const char *const *word = shell_wire_command(a, "inspect", ""); *word; word++)
        val_list_add(a, words, val_str(a, *word));
    val_map_set(a, with, "command", words);
    for (struct map_iter i = map_iter(k->logins); map_next(&i);)
        if (!((const struct request *)i.value)->failure && names_has(members, i.key))
            map_put(readings, i.key, requests_add_command(k->requests, i.key, val_map_with(a, with, "on", val_str(a, i.key))));
    requests_run(k->requests);
    for (struct map_iter i = map_iter(readings); map_next(&i);) {
        const struct request *q = i.value;
        const char *answer = val_get_str(q->outputs, "stdout", "");
        if (q->failure || !q->outputs || val_get_str(q->outputs, "error", NULL))
            row_add_remark(&k->report, row, (struct remark){.code = "lock", .before = "the folders of the lock on "}, i.key);
        for (const struct gap *g = gaps; g < gaps + sizeof gaps / sizeof *gaps; g++) {
            const struct remark m = {.is_problem = g->is_problem, .is_warning = !g->is_problem, .code = "lock", .after = g->text,
                                     .before = "each user has a private /var/tmp on ", .advice = "make a shared folder",
                                     .line = LOCK_LASTING_COMMAND, .is_advice_for_node = true};
            if (!strcmp(answer, g->answer))
                row_add_remark(&k->report, row, m, i.key);
        }
    }
}

/* Whether the system of a cluster has reached this member through its address, and has recognized it. */
static bool is_confirmed(const struct checker *k, const struct site_node *n) {
    for (const struct seen *s = k->seen.parts; s < k->seen.parts + k->seen.n; s++) {
        const struct val *value = val_get(val_get(val_get(s->val, "members"), n->name), "value");
        if (s->part.cluster && !strcmp(val_get_str(value, "confirmed_address", ""), n->address))
            return true;
    }
    return false;
}

static void check_addresses(struct checker *k, struct row *row) {
    struct arena *a = k->arena;
    const struct site *site = k->app->site;
    const struct address_check *all = addresses_check(k->app);
    for (size_t i = 0; i < site->nnodes; i++) {
        const struct site_node *n = &site->nodes[i];
        const struct address_check *r = &all[i];
        if (r->verdict == ADDRESS_OWN || is_confirmed(k, n) || !needs_check_login(k, row, n->name, NULL))
            continue;
        struct remark m = {.is_problem = r->verdict == ADDRESS_WRONG, .code = "address"};
        m.after = arena_printf(a, ": %s", r->why);
        m.before = arena_printf(a, m.is_problem ? "the address %s does not lead to " : "whether the address %s leads to ",
                                n->address);
        m.advice = arena_printf(a, "In the site file, give %s one of its own addresses", n->name);
        m.line = m.is_problem && r->instead ? arena_printf(a, "address: %s", r->instead) : NULL;
        row_add_remark(&k->report, row, m, n->name);
        row->lacks_facts = true;
    }
}

void site_check(struct checker *k, struct row *row, const struct err *credentials) {
    const struct site *site = k->app->site;
    for (const struct site_node *n = site->nodes; n < site->nodes + site->nnodes; n++)
        (void)needs_check_login(k, row, n->name, NULL);
    check_addresses(k, row);
    add_errors(k, row, "secret", credentials);
    for (const struct diag *d = credentials->first; d; d = d->next)
        if (!strcmp(d->code, "no-password"))
            add_problem(k, row, "secret", "%s (%s)", d->message, d->nnotes ? d->notes[0] : "it has no source");
    struct err *scripts = err_new(k->arena);
    scripts->advice = true;
    syntax_check_site(site, scripts);
    add_errors(k, row, "script", scripts);
    check_journal_and_lock(k, row);
    check_lock_folders(k, row);
    if (!val_get(site->doc, "drills"))
        check_marks(k, row);
}
