#include "io/shell_script.h"

#include <ctype.h>
#include <string.h>

/* Each script is one line without '!', because the login shell may be csh. The command runs in a child process, so that a signal
 * becomes an exit status. Otherwise ssh would report the signal like a lost connection. */
static const char starter[] =
    "quorate_fail() { printf \"" SHELL_FAILED "%s\\n\" \"$1\" >&2; exit 127; }; "
    "printf \"\\n" SHELL_READY "%s %s\\n\" $$ \"$1\" >&2; shift; "
    "IFS= read -r quorate_line || exit 127; eval \"$quorate_line\"; "
    "case $1 in */*) [ -f \"$1\" ] || quorate_fail \"No such file\"; [ -x \"$1\" ] || quorate_fail \"Permission denied\" ;; "
    "*) command -v -- \"$1\" >/dev/null || quorate_fail \"PATH has no such command\" ;; esac; "
    "(exec \"$@\"); exit $?";
/* sudo can put the command into a new process group (use_pty in sudoers(5)), or leave it in the group of this shell. */
static const char through_sudo[] = "u=$1 s=$2; shift 2; exec sudo -n -H -u \"$u\" -- sh -c \"$s\" sh $$ \"$@\"";

const char *const *shell_script_argv(struct arena *a, const char *const *argv, const char *become) {
    const char *const plain[] = {"sh", "-c", starter, "sh", "0", NULL}, *const sudo[] = {"sh",   "-c",    through_sudo, "sh",
                                                                                         become, starter, NULL};
    const char **all = NULL;
    size_t n = 0, cap = 0;
    for (const char *const *word = become ? sudo : plain; *word; word++)
        *arena_push(a, all, n, cap) = *word;
    for (; *argv; argv++)
        *arena_push(a, all, n, cap) = *argv;
    *arena_push(a, all, n, cap) = NULL;
    return all;
}

/* `newline` replaces each line break. */
static void add_quoted(struct buf *b, const char *word, const char *newline) {
    buf_addc(b, '\'');
    for (; *word; word++)
        if (*word == '\'')
            buf_adds(b, "'\\''");
        else if (*word == '\n')
            buf_adds(b, newline);
        else
            buf_addc(b, *word);
    buf_addc(b, '\'');
}

bool shell_script_input(struct buf *out, const char *const *env, const char *cwd) {
    static const char newline[] = "'\"$quorate_nl\"'";
    if (cwd || (env && *env))
        buf_adds(out, "quorate_nl=$(printf '\\n.'); quorate_nl=${quorate_nl%.}; ");
    if (cwd) {
        buf_adds(out, "quorate_cwd=");
        add_quoted(out, cwd, newline);
        buf_adds(out, "; CDPATH= cd -- \"$quorate_cwd\" 2>/dev/null || "
                      "quorate_fail \"its working directory $quorate_cwd does not exist, or cannot be entered\"; ");
    }
    for (; env && *env; env++) {
        const size_t len = strspn(*env, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789");
        if (!len || (*env)[len] != '=' || isdigit((unsigned char)**env))
            return false;
        buf_adds(out, "export ");
        add_quoted(out, *env, newline);
        buf_adds(out, "; ");
    }
    buf_adds(out, ":\n");
    return true;
}

const char *shell_line(struct arena *a, const char *const *argv) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "exec"); /* the command then leads the process group that sshd has created */
    for (; *argv; argv++) {
        buf_addc(&b, ' ');
        add_quoted(&b, *argv, "\n");
    }
    const char *line = arena_strdup(a, b.data);
    buf_done(&b);
    return line;
}
