#include "plan/review/review_priv.h"

#include <string.h>

/* `set -e` ignores the failure of each command of a list with && apart from the last one (POSIX, Shell Command Language, `set`).
 * So after `cd DIR && …` has failed, the next command runs in the old folder. */

/* A function or a subshell passes the status of its last list to its caller, and `set -e` then applies. */
static void leave_block(struct folder_watch *w, bool passes_status) {
    if (--w->depth >= w->cd_depth)
        return;
    w->cd_depth = w->depth;
    w->cd = passes_status ? NULL : w->cd;
}

/* Another branch of the same `if` or `case` does not run after the list. */
static void leave_branch(struct folder_watch *w) {
    w->cd_depth -= w->cd_depth == w->depth;
}

static uint64_t depth_bit(int depth) {
    return depth > 0 && depth < 64 ? (uint64_t)1 << depth : 0;
}

void folder_watch_word(struct folder_watch *w, const char *word, const char *at) {
    if (w->follows_parentheses && *at == '{')
        w->functions |= depth_bit(w->depth + 1);
    w->follows_parentheses = false;
    if (word_is_among(word, "fi done esac }")) {
        const bool ends_function = *word == '}' && (w->functions & depth_bit(w->depth));
        w->functions &= ~depth_bit(w->depth);
        leave_block(w, ends_function);
        return;
    }
    if (w->cd && !w->is_list_over && w->depth == w->cd_depth && word_is_among(word, "exit return"))
        w->cd = NULL; /* the next command handles the failure */
    if (word_is_among(word, "else elif"))
        leave_branch(w);
    if (w->cd && w->is_list_over && w->depth == w->cd_depth) {
        const char *status = strstr(at, "$?");
        if (!w->found && !(status && status < at + strcspn(at, "\n")))
            w->found = w->cd;
        w->cd = NULL;
    }
    if (word_is_among(word, "if elif while until then do"))
        w->is_condition = !word_is_among(word, "then do");
    w->depth += word_is_among(word, "if while until for case {");
    w->last_cd = !strcmp(word, "cd") ? at : NULL;
}

void folder_watch_operator(struct folder_watch *w, const char *at, bool ends_command) {
    const bool is_own_list = w->depth == w->cd_depth;
    if (!strncmp(at, "&&", 2)) {
        if (w->last_cd && !w->is_condition && !w->cd)
            *w = (struct folder_watch){.found = w->found, .cd = w->last_cd, .depth = w->depth, .cd_depth = w->depth,
                                       .functions = w->functions};
    } else if (*at == '|' || *at == '&') { /* `||` handles the failure, and a list in the background has its own folder */
        w->cd = is_own_list ? NULL : w->cd;
    } else if (*at == '(') {
        folder_watch_word(w, "{", at);
    } else if (*at == ')') {
        leave_block(w, true);
    } else {
        w->is_list_over |= is_own_list && ends_command;
        if (!strncmp(at, ";;", 2))
            leave_branch(w);
    }
    w->last_cd = NULL;
    w->follows_parentheses = !strncmp(at, "()", 2) || (w->follows_parentheses && (*at == ')' || *at == '\n'));
}
