/* requests.h: sends commands and previews that change nothing to the real machines, several at a time. */
#ifndef SESSION_CHECKS_REQUESTS_H
#define SESSION_CHECKS_REQUESTS_H

#include "plan/plan.h"
#include "run/runner.h"

struct request {
    struct requests *all;
    struct act_call call;
    const struct val *outputs;
    const char *failure; /* NULL: the request has succeeded */
};

struct requests {
    struct arena *arena;
    struct runner *runner;
    struct request **requests;
    size_t n, cap, begun, ended;
};

/* After an interrupt, answers can arrive late. So the arena must live as long as the runner's loop. */
struct requests *requests_new(struct arena *a, struct runner *r);
struct request *requests_add_command(struct requests *f, const char *key, const struct val *with);
/* Tries the login, and sudo unless user is NULL. node: NULL for this machine. */
struct request *requests_add_login(struct requests *f, const char *key, const char *node, const char *user);
/* Returns NULL if the step has no preview, or if only the run knows one of its inputs. */
struct request *requests_add_preview(struct requests *f, const struct plan_line *l);
/* Waits for all answers. The caller can add further requests afterwards. */
void requests_run(struct requests *f);

#endif
