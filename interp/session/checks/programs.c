#include "session/checks/programs.h"

#include "ui/plan/screen.h"

#include <string.h>

static const char print_missing[] = "for name; do command -v -- \"$name\" >/dev/null || printf '%s\\n' \"$name\"; done";

/* Returns NULL if the line runs on this machine, or if only the run knows where the node looks for programs. */
static const char *search_key(struct arena *a, const struct plan_line *l) {
    const bool may_run = l->will == WILL_RUN || l->will == WILL_MAYBE;
    const char *node = may_run && l->with && l->step->kind == STEP_COMMAND ? command_node(l->with) : NULL;
    const struct val *user = val_get(l->with, "become"), *env = val_get(l->with, "env"), *path = val_get(env, "PATH");
    if (!node || !*node || val_unknown_provider(env) || (user && !val_cstr(user)) || (path && !val_cstr(path)))
        return NULL;
    return arena_printf(a, "%s\n%s\n%s", node, user ? val_cstr(user) : "", path ? val_cstr(path) : "");
}

/* A relative path begins in the folder of the step, so it has no result for the whole node. Each node has sh. */
bool program_can_search(const char *name) {
    return name && *name && strcmp(name, "sh") != 0 && !strchr(name, '\n') && (*name == '/' || !strchr(name, '/'));
}

const struct val *programs_search_inputs(struct arena *a, const struct val *own, const struct val *programs) {
    const char *const start[] = {"sh", "-c", print_missing, "sh"};
    const struct val *path = val_get(val_get(own, "env"), "PATH");
    struct val *with = val_map_new(a), *words = val_list_new(a);
    for (size_t i = 0; i < sizeof start / sizeof *start; i++)
        val_list_add(a, words, val_str(a, start[i]));
    if (path) /* the step's PATH need not contain sh */
        words->list.items[0] = val_str(a, "/bin/sh");
    for (size_t i = 0; i < val_len(programs); i++)
        val_list_add(a, words, val_str(a, programs->map.pairs[i].key));
    val_map_set(a, with, "command", words);
    if (val_get(own, "on"))
        val_map_set(a, with, "on", val_get(own, "on"));
    if (val_get(own, "become"))
        val_map_set(a, with, "become", val_get(own, "become"));
    if (path)
        val_map_set(a, with, "env", val_map_with(a, val_map_new(a), "PATH", path));
    return with;
}

struct map *programs_to_search(struct arena *a, const struct plan *p) {
    struct map *searches = map_new(a);
    for (const struct plan_line *l = p->lines; l && l < p->lines + p->nlines; l++) {
        const char *key = search_key(a, l);
        for (size_t i = 0; key && i < line_program_count(l); i++) {
            if (!program_can_search(line_program(l, i)))
                continue;
            struct program_search *s = map_get(searches, key);
            if (!s) {
                map_put(searches, key, s = arena_new_of(a, struct program_search));
                *s = (struct program_search){.line = l, .programs = val_map_new(a)};
            }
            val_map_set(a, s->programs, line_program(l, i), val_null());
        }
    }
    for (struct map_iter i = map_iter(searches); map_next(&i);) {
        struct program_search *s = i.value;
        s->with = programs_search_inputs(a, s->line->with, s->programs);
    }
    return searches;
}

bool program_is_missing(const struct val *outputs, const char *name) {
    for (const char *s = val_get_str(outputs, "stdout", ""); *s; s += *s == '\n') {
        const size_t len = strcspn(s, "\n");
        if (len == strlen(name) && !strncmp(s, name, len))
            return true;
        s += len;
    }
    return false;
}

static const char *find_missing(const struct plan_line *l, const struct program_search *s) {
    for (size_t i = 0; s && !s->failure && i < line_program_count(l); i++)
        if (program_can_search(line_program(l, i)) && program_is_missing(s->outputs, line_program(l, i)))
            return line_program(l, i);
    return NULL;
}

/* changed: the nodes on which an earlier step could install a program. "": all nodes. */
static void note_change(struct map *changed, const struct plan_line *l) {
    const char *node = l->with ? command_node(l->with) : NULL;
    if (l->will != WILL_RUN && l->will != WILL_MAYBE)
        return;
    if (l->arrival || (l->step->manual && !l->step->prompt))
        map_put(changed, "", changed);
    else if (node && (l->step->kind == STEP_COMMAND || l->step->kind == STEP_ACTION))
        map_put(changed, node, changed);
}

void programs_report(struct arena *a, struct plan *p, const struct map *searches) {
    struct map *changed = map_new(a);
    struct val *unchecked = val_map_new(a);
    const char *reason = NULL;
    for (size_t i = 0; i < p->nlines; i++) {
        struct plan_line *l = &p->lines[i];
        const char *key = l->fails ? NULL : search_key(a, l), *node = key ? command_node(l->with) : NULL;
        const struct program_search *s = key ? map_get(searches, key) : NULL;
        const char *missing = find_missing(l, s);
        if (s && s->failure) {
            val_map_set(a, unchecked, node, val_null());
            reason = reason ? reason : s->failure;
        }
        if (missing) {
            const bool may_come = map_get(changed, node) || map_get(changed, "");
            const char *why = arena_printf(a, "the command needs the program %s, which is missing on %s", missing, node);
            plan_lacks(a, p, i, why, may_come);
            l->why = may_come ? arena_printf(a, "an earlier step must provide this: %s", why) : l->why;
        }
        note_change(changed, l);
    }
    if (reason)
        p->unchecked = arena_printf(a, "Not checked: the programs on %s (%s).", names_text(a, unchecked), reason);
}
