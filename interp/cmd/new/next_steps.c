#include "cmd/new/next_steps.h"

#include "cmd/new/new_site.h"
#include "cmd/new/repository.h"
#include "ui/terminal/out.h"
#include "ui/terminal/para.h"
#include "value/file.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static void hide_from_git(struct app *c, const char *folder, const char *name) {
    const char *path = path_join(c->arena, folder, ".gitignore"), *text = "";
    const struct source *src;
    if (!access(path, F_OK)) {
        if (!file_read(c->arena, path, NULL, 1 << 20, &src, c->err))
            return;
        text = arena_printf(c->arena, "%s%s", src->text, src->len && src->text[src->len - 1] != '\n' ? "\n" : "");
    }
    if (strstr(arena_printf(c->arena, "\n%s", text), arena_printf(c->arena, "\n%s\n", name)))
        return;
    text = arena_printf(c->arena, "%s%s\n", text, name);
    (void)file_write(path, 0644, text, strlen(text), c->err);
}

static void create_private(struct app *c, const struct val *setup, const char *folder, struct buf *out) {
    const struct val *files = val_get(setup, "private_files"), *folders = val_get(setup, "private_folders");
    for (size_t i = 0; i < val_len(files); i++) {
        const struct val_pair *p = &files->map.pairs[i];
        const char *path = path_join(c->arena, folder, p->key);
        struct stat st;
        if (!lstat(path, &st))
            buf_printf(out, "quorate has kept your %s.\n", p->key);
        else
            (void)file_write_there(path, 0600, p->val->string.s, p->val->string.len, c->err);
        hide_from_git(c, folder, p->key);
    }
    for (size_t i = 0; i < val_len(folders); i++) {
        const char *path = path_join(c->arena, folder, val_cstr(val_at(folders, i)));
        if (mkdir(path, 0700) && errno != EEXIST)
            err_add(c->err, mark_none(), "file", "quorate cannot create the folder '%s': %s", path, strerror(errno));
        else
            hide_from_git(c, path, "*");
    }
}

/* Each further line of a step is a command, which must stay on its line. */
static void add_step(struct app *c, size_t number, const char *text, struct buf *out) {
    const size_t len = strcspn(text, "\n");
    para_line(out, c->style, 0, 3, LOOK_PLAIN, arena_printf(c->arena, "%zu. %.*s", number, (int)len, text));
    for (text += len; *text; text += 1 + strcspn(text + 1, "\n"))
        buf_printf(out, "     %.*s\n", (int)strcspn(text + 1, "\n"), text + 1);
}

static const char *describe_run(struct arena *a, const struct val *run) {
    return arena_printf(a, "run %s %s", val_get_str(run, "runbook", ""), val_get_str(run, "options", ""));
}

/* The commands are for the folder of the new site. */
static const char *describe_step(struct arena *a, const struct val *step) {
    const struct val *runs = val_get(step, "runs");
    const char *text = val_get_str(step, "text", val_cstr(step));
    for (size_t i = 0; i < val_len(runs); i++)
        text = arena_printf(a, "%s\nquorate %s", text, describe_run(a, val_at(runs, i)));
    return text;
}

void next_steps_finish(struct app *c, const struct val *setups, const char *site_file) {
    struct arena *a = c->arena;
    const char *folder = path_dir(a, site_file), *cron = "Add these lines with crontab -e. They are silent if all is well:";
    struct buf b = BUF_INIT;
    size_t number = 0;
    for (size_t i = 0; i < val_len(setups); i++)
        create_private(c, val_at(setups, i), folder, &b);
    buf_adds(&b, "\nThe next steps:\n");
    if (strcmp(folder, ".") != 0)
        buf_printf(&b, "  cd %s%s\n", *folder == '-' ? "./" : "", arena_shell_word(a, folder));
    if (strcmp(path_yaml(a, path_join(a, folder, "site")), path_join(a, folder, new_site_base_name(site_file))) != 0)
        buf_printf(&b, "  export QUORATE_SITE=%s\n", arena_shell_word(a, new_site_base_name(site_file)));
    for (size_t i = 0; i < val_len(setups); i++) {
        const struct val *steps = val_get(val_at(setups, i), "steps"), *jobs = val_get(val_at(setups, i), "jobs");
        for (size_t k = 0; k < val_len(steps); k++)
            add_step(c, ++number, describe_step(a, val_at(steps, k)), &b);
        for (size_t k = 0; k < val_len(jobs); k++) {
            const char *words = arena_printf(a, "%s --yes", describe_run(a, val_at(jobs, k)));
            const char *time = val_get_str(val_at(jobs, k), "time", "");
            cron = arena_printf(a, "%s\n%s", cron, repository_cron_line(c, site_file, time, words));
        }
    }
    add_step(c, ++number, arena_printf(a, "%s\n%s", cron, repository_cron_line(c, site_file, "0 7 * * *", "check --live")), &b);
    out_buf(stdout, &b);
    buf_done(&b);
}
