#include "cmd/cmd.h"

#include "base/clock.h"
#include "ui/terminal/out.h"

#include <string.h>

/* Accepts or explains words of the command line that getopt does not expect. */

/* Whether the option in this word takes the next word as its value. */
static bool takes_next_word(const char *word) {
    const bool is_long = word[1] == '-';
    for (const char *letter = word + 1; !is_long && *letter; letter++)
        for (const struct option_info *o = option_infos; o->name; o++)
            if (o->letter == *letter && o->arg)
                return !letter[1];
    const struct option_info *found = NULL;
    const char *name = word + 2;
    for (const struct option_info *o = option_infos; is_long && o->name; o++)
        if (!strcmp(o->name, name) || (!found && *name && !strncmp(o->name, name, strlen(name))))
            found = o; /* getopt_long accepts the beginning of a name */
    return found && found->arg;
}

bool arguments_move_command(int argc, char **argv) {
    int at = 1;
    while (at < argc && argv[at][0] == '-' && argv[at][1])
        at += 1 + takes_next_word(argv[at]);
    if (at >= argc)
        return false;
    char *command = argv[at];
    memmove(&argv[2], &argv[1], (size_t)(at - 1) * sizeof *argv);
    argv[1] = command;
    return true;
}

void arguments_join_units(struct arena *a, int *argc, char **argv) {
    for (int i = 2; i + 1 < *argc; i++) {
        const char *value = strrchr(argv[i], '='), *before = argv[i - 1], *unit = argv[i + 1];
        const bool is_input = !strcmp(before, "-i") || !strcmp(before, "--input") || !strncmp(argv[i], "--input=", 8);
        int64_t ms;
        if (!is_input || !value || !value[1] || value[1 + strspn(value + 1, "0123456789.")] || strlen(unit) < 2 ||
            !duration_parse_typed(arena_printf(a, "%s %s", value + 1, unit), &ms))
            continue;
        argv[i] = arena_printf(a, "%s %s", argv[i], unit);
        memmove(&argv[i + 1], &argv[i + 2], (size_t)(*argc - i - 1) * sizeof *argv);
        --*argc;
    }
}

void arguments_explain(const struct app *c, const struct command_info *cmd) {
    for (int i = 0; (cmd->options & OPT_INPUT) && i < c->argc; i++) {
        const char *word = c->argv[i];
        const size_t n = strspn(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-");
        if (n && word[n] == '=') /* prints only the name, because the value can be a secret */
            out_printf(stderr, "quorate: to set the input '%.*s', write --input before it: --input %.*s=VALUE\n", (int)n, word,
                       (int)n, word);
    }
    out_printf(stderr, "usage: quorate %s %s\n", cmd->name, cmd->args);
    out_printf(stderr, "See quorate %s --help\n", cmd->name);
}
