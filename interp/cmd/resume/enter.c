#define _GNU_SOURCE /* O_PATH */
#include "cmd/resume/resume.h"

#include "session/advice/unfinished.h"
#include "session/run_folder.h"
#include "store/store.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static bool choose_run(struct app *c, struct store *s, bool undo, const char **ret_id) {
    return find_run(c, s, c->argv[0], ret_id) &&
           (strcmp(c->argv[0], "last") != 0 || unfinished_check_last(c, s, *ret_id, undo ? "undo" : "resume"));
}

/* Changes to the folder of the run, before quorate prepares its connections. The later stages report all errors of the run. */
static bool enter_folder(struct app *c, struct store *s, const char *id) {
    struct store_record *records;
    size_t n = 0;
    const struct event *first = s->ops->read(s, id, c->arena, &records, &n, err_new(c->arena)) && n
                                    ? event_of(c->arena, records[0].json) : NULL;
    const char *site = first ? val_get_str(first->data, "site", NULL) : NULL;
    if (!first || (site && strcmp(site, c->site->name) != 0))
        return true;
    const char *folder = run_folder_find(c, first->data);
    return !folder || run_folder_enter(c, folder);
}

static int take_up_in_folder(struct app *c, bool undo) {
    struct store *s = NULL;
    if (!app_language(c) || !journal_open(c, JOURNAL_READ, &s))
        return app_report(c);
    if (!s)
        return EXIT_INVALID;
    const char *id;
    c->site = c->site ? c->site : site_none(c->arena);
    const bool has_entered = choose_run(c, s, undo, &id) && enter_folder(c, s, id);
    s->ops->close(s);
    if (!has_entered || !app_world(c, true) || !journal_open(c, JOURNAL_WRITE, &s))
        return app_report(c);
    const int status = resume_run(c, s, id, undo);
    s->ops->close(s);
    const bool held = c->err->first && !strcmp(c->err->first->code, "run-held");
    const int told = app_report(c);
    return status ? status : held ? EXIT_LOCKED : told;
}

/* `repair` continues in its own folder afterwards. */
static int take_up(struct app *c, bool undo) {
    const int here = open(".", O_PATH | O_CLOEXEC);
    const char *pwd = getenv("PWD") ? arena_strdup(c->arena, getenv("PWD")) : NULL;
    const int status = take_up_in_folder(c, undo);
    if (here >= 0 && !fchdir(here) && pwd)
        setenv("PWD", pwd, 1);
    if (here >= 0)
        close(here);
    return status;
}

int cmd_resume(struct app *c) {
    return take_up(c, false);
}

int cmd_undo(struct app *c) {
    return take_up(c, true);
}
