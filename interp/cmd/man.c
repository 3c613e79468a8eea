#include "cmd/cmd.h"

#include "cmd/new/example.h"
#include "ui/terminal/out.h"

#include <ctype.h>
#include <string.h>

/* Prints manual pages in the format of groff_man(7). The pages and --help use the same tables. */

/* Appends a line of text, and escapes special characters. Otherwise roff would replace them with typographic characters (groff_char(7)), which users could not
 * paste into a shell. */
static void add_line(struct buf *b, const char *macro, const char *text) {
    static const char special[] = "-'\"`\\^~";
    static const char *const escapes[] = {"\\-", "\\(aq", "\\(dq", "\\(ga", "\\e", "\\(ha", "\\(ti"};
    buf_adds(b, !*macro && *text == '.' ? "\\&" : macro);
    for (; *text; text++) {
        const char *at = strchr(special, *text);
        if (at)
            buf_adds(b, escapes[at - special]);
        else
            buf_addc(b, *text);
    }
    buf_addc(b, '\n');
}

static void add_entry(struct buf *b, const char *term, const char *text) {
    add_line(b, ".TP\n.B ", term);
    add_line(b, "", text);
}

static void add_head(struct arena *a, struct buf *b, const char *page, const char *summary, const char *usage) {
    buf_adds(b, ".TH ");
    for (const char *p = page; *p; p++)
        buf_addc(b, (char)toupper((unsigned char)*p));
    buf_adds(b, " 1 \"\" \"quorate " QUORATE_VERSION "\"\n.nh\n.ad l\n.SH NAME\n");
    add_line(b, "", arena_printf(a, "%s - %s", page, summary));
    add_line(b, ".SH SYNOPSIS\n.B quorate\n", usage);
    buf_adds(b, ".SH DESCRIPTION\n");
}

static void add_main_page(struct arena *a, struct buf *b) {
    add_head(a, b, "quorate", QUORATE_PURPOSE, "COMMAND [WORD...] [OPTION...]");
    buf_adds(b, "quorate checks runbooks against a cluster, shows their plan, and runs them. It runs your own runbooks, "
                "and includes runbooks for databases and Docker clusters, which quorate doc lists.\n"
                "It shows a plan before it changes anything, and records each step in a journal.\n"
                ".PP\nIf a cluster is down, begin with this command. It changes nothing in the cluster.\n.PP\n.RS\n.EX\n");
    add_line(b, "", "quorate diagnose --site FILE");
    buf_adds(b, ".EE\n.RE\n.PP\nIf you have no site file, copy an example, or ask a Docker engine for its machines.\n"
                ".PP\n.RS\n.EX\n");
    add_line(b, "", arena_printf(a, "quorate new site DIR --example %s", example_choices(a)));
    add_line(b, "", "quorate new site --from ssh://root@MANAGER");
    buf_adds(b, ".EE\n.RE\n.SH COMMANDS\n");
    for (enum command_group group = 0; group < command_groups; group++) {
        add_line(b, ".SS ", command_group_titles[group]);
        for (const struct command_info *cmd = command_infos; cmd->name; cmd++)
            if (cmd->group == group)
                add_entry(b, arena_printf(a, "%s%s%s", cmd->name, *cmd->args ? " " : "", cmd->args), cmd->text);
    }
    add_entry(b, "--version", "Print the version, the commit and the versions of the libraries.");
    buf_adds(b, ".SH EXIT STATUS\n");
    for (const struct exit_info *e = exits; e->text; e++)
        add_entry(b, arena_printf(a, "%d", e->status), e->text);
    buf_adds(b, ".SH SEE ALSO\n");
    for (const struct command_info *cmd = command_infos; cmd->name; cmd++)
        buf_printf(b, ".BR quorate\\-%s (1)%s\n", cmd->name, cmd[1].name ? "," : "");
}

static void add_option(struct buf *b, const struct command_info *cmd, const struct option_info *o) {
    struct buf term = BUF_INIT;
    if (o->letter)
        buf_printf(&term, "-%c, ", o->letter);
    buf_printf(&term, "--%s%s%s", o->name, o->arg ? " " : "", o->arg ? o->arg : "");
    for (const char *const *w = output_words(cmd); o->bit == OPT_OUTPUT && *w; w++)
        buf_printf(&term, "%s%s", *w, w[1] ? "|" : "");
    add_entry(b, term.data, o->text);
    buf_done(&term);
}

static void add_command_page(struct arena *a, struct buf *b, const struct command_info *cmd) {
    add_head(a, b, arena_printf(a, "quorate-%s", cmd->name), arena_strndup(a, cmd->text, command_summary_len(cmd) - 1),
             arena_printf(a, "%s%s%s [OPTION...]", cmd->name, *cmd->args ? " " : "", cmd->args));
    add_line(b, "", cmd->text);
    buf_adds(b, ".SH OPTIONS\n");
    for (const struct option_info *o = option_infos; o->name; o++)
        if (command_accepts(cmd, o))
            add_option(b, cmd, o);
    buf_adds(b, ".SH SEE ALSO\n.BR quorate (1)\nlists the other commands and the exit statuses.\n");
}

int cmd_man(struct app *c) {
    const struct command_info *cmd = c->argc ? command_named(c->argv[0]) : NULL;
    struct buf b = BUF_INIT;
    if (c->argc && !cmd)
        return EXIT_USAGE;
    if (cmd)
        add_command_page(c->arena, &b, cmd);
    else
        add_main_page(c->arena, &b);
    out_buf(stdout, &b);
    buf_done(&b);
    return EXIT_DONE;
}
