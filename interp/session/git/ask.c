#include "session/git/ask.h"

#include "base/clock.h"
#include "io/process.h"

#include <string.h>

static const size_t max_tree = 64 << 20; /* maximum size of an answer from git, in bytes */
enum { patience_ms = 10000 };

static void take(void *ud, const struct process_result *r) {
    struct answer *w = ud;
    w->over = true;
    if (!r->error && !r->exit_status && !r->timed_out && !r->out.over) {
        w->text = arena_strndup(w->arena, r->out.data ? r->out.data : "", r->out.len);
        w->len = r->out.len;
        return;
    }
    w->said = r->error ? arena_strdup(w->arena, r->error) : r->timed_out ? "git did not answer in time" : r->out.over ? "git's answer is too large"
              : r->signal ? arena_printf(w->arena, "signal %d ended git", r->signal) : arena_strndup(w->arena, r->err.data ? r->err.data : "", r->err.len);
    w->why = arena_strndup(w->arena, w->said, strcspn(w->said, "\n"));
}

/* Uses a separate loop with the real clock, because c->loop has a virtual clock in a rehearsal. */
struct answer git_ask_with(struct arena *a, const char *const *argv, const char *input, size_t len) {
    /* GIT_NO_REPLACE_OBJECTS makes git ignore the objects that `git replace` substitutes (manual page git-replace(1)). The signature of a commit does not cover
     * these objects */
    static const char *const env[] = {"GIT_NO_REPLACE_OBJECTS=1", "GIT_TERMINAL_PROMPT=0", "LC_ALL=C", NULL};
    struct loop *loop = loop_new(clock_system());
    struct answer w = {.arena = a, .why = "", .said = ""};
    const struct process_spec spec = {.argv = argv, .env = env, .input = input, .input_len = len, .max_output = max_tree, .timeout_ms = patience_ms,
                                      .done = take, .ud = &w};
    process_start(loop, &spec);
    while (!w.over && loop_once(loop)) {
    }
    loop_free(loop);
    return w;
}

const char *git_ask(struct arena *a, const char *const *argv) {
    return git_ask_with(a, argv, NULL, 0).text;
}

const char *git_ask_word(struct arena *a, const char *const *argv) {
    const char *text = git_ask(a, argv);
    return text ? arena_strndup(a, text, strcspn(text, " \n")) : NULL;
}
