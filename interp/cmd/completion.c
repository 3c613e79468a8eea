#include "cmd/cmd.h"

#include "ui/terminal/out.h"

#include <string.h>

/* Prints completion scripts for shells. The scripts and --help use the same tables. To complete names of runbooks and runs, the scripts call quorate. */

static void add_output(struct buf *b, const struct command_info *cmd) {
    for (const char *const *w = output_words(cmd); *w; w++)
        buf_printf(b, "%s%s", w == output_words(cmd) ? "" : " ", *w);
}

/* Returns the shell function that lists the runbooks or runs for a command. NULL: the command takes no runbook and no run, so the shell offers only files. */
static const char *names_of(const struct command_info *cmd) {
    if (cmd->run == cmd_doc)
        return "_quorate_runbooks";
    return strstr(cmd->args, "RUNBOOK") ? "_quorate_runbooks" : !strncmp(cmd->args, "RUN", 3) || !strncmp(cmd->args, "[RUN]", 5) ? "_quorate_runs" : NULL;
}

static const char name_functions[] = "_quorate_runbooks() { quorate doc 2>/dev/null | sed -n '1,/^$/d; /^library/q; s/^  \\([^ ]*\\).*/\\1/p'; }\n"
                                     "_quorate_runs() { echo last; quorate runs 2>/dev/null | cut -d ' ' -f 1; }\n";

static void bash(struct buf *b) {
    buf_adds(b, name_functions);
    buf_adds(b, "_quorate() {\n"
                "    local cur=${COMP_WORDS[COMP_CWORD]} words= w\n"
                "    case $COMP_CWORD:${COMP_WORDS[1]}:${COMP_WORDS[COMP_CWORD-1]} in\n"
                "    1:*) words='help");
    for (const struct command_info *cmd = command_infos; cmd->name; cmd++)
        buf_printf(b, " %s", cmd->name);
    buf_adds(b, "' ;;\n    *:--color) words='auto always never' ;;\n");
    for (const struct command_info *cmd = command_infos; cmd->name; cmd++)
        if (cmd->options & OPT_OUTPUT) {
            buf_printf(b, "    *:%s:-o | *:%s:--output) words='", cmd->name, cmd->name);
            add_output(b, cmd);
            buf_adds(b, "' ;;\n");
        }
    for (const struct option_info *o = option_infos; o->name; o++) /* after an option that takes a value, offer no words */
        if (o->arg && o->bit) {
            buf_printf(b, "    *:--%s", o->name);
            if (o->letter)
                buf_printf(b, " | *:-%c", o->letter);
            buf_adds(b, ") ;;\n");
        }
    for (const struct command_info *cmd = command_infos; cmd->name; cmd++) {
        buf_printf(b, "    *:%s:*) if [[ $cur == -* ]]; then words='", cmd->name);
        for (const struct option_info *o = option_infos; o->name; o++)
            if (command_accepts(cmd, o))
                buf_printf(b, "--%s ", o->name);
        buf_adds(b, "'; ");
        if (names_of(cmd))
            buf_printf(b, "else words=$(%s); ", names_of(cmd));
        buf_adds(b, "fi ;;\n");
    }
    buf_adds(b, "    esac\n"
                "    COMPREPLY=()\n"
                "    while read -r w; do\n" /* %q quotes special characters. compgen -W would expand the names instead (manual page bash(1)) */
                "        [[ -n $w ]] && printf -v w %q \"$w\" && [[ $w == \"$cur\"* ]] && COMPREPLY+=(\"$w\")\n"
                "    done <<<\"$(tr ' ' '\\n' <<<\"$words\")\"\n"
                "}\n"
                "complete -o default -F _quorate quorate\n");
}

/* Appends a description inside single quotes. Brackets and colons separate the fields of _arguments (manual page zshcompsys(1)). */
static void add_zsh_text(struct buf *b, const char *text, size_t len) {
    for (size_t i = 0; i < len; i++)
        buf_printf(b, "%s%c", text[i] == '\'' ? "'\\'" : strchr("[]:\\", text[i]) ? "\\" : "", text[i]);
}

static void add_zsh_option(struct buf *b, const struct command_info *cmd, const struct option_info *o) {
    buf_adds(b, o->kind == KIND_WORDS ? "        \\*" : "        ");
    if (o->letter)
        buf_printf(b, "{-%c,--%s}'[", o->letter, o->name);
    else
        buf_printf(b, "--%s'[", o->name);
    add_zsh_text(b, o->text, strlen(o->text));
    buf_addc(b, ']');
    if (o->bit == OPT_OUTPUT) {
        buf_adds(b, ":format:(");
        add_output(b, cmd);
        buf_addc(b, ')');
    } else if (o->arg) {
        buf_adds(b, strcmp(o->name, "color") ? ":value:_files" : ":when:(auto always never)");
    }
    buf_adds(b, "' \\\n");
}

/* Users can install the script as the file _quorate in a folder of $fpath, or load the script with `source`. */
static void zsh(struct buf *b) {
    buf_printf(b, "#compdef quorate\n%s", name_functions);
    buf_adds(b, "_quorate_names() { compadd -- ${(f)\"$($1)\"} || _files; }\n"
                "_quorate() {\n"
                "    local -a summaries=(\n");
    for (const struct command_info *cmd = command_infos; cmd->name; cmd++) {
        buf_printf(b, "        '%s:", cmd->name);
        add_zsh_text(b, cmd->text, command_summary_len(cmd));
        buf_adds(b, "'\n");
    }
    buf_adds(b, "    )\n"
                "    if ((CURRENT == 2)); then _describe command summaries; return; fi\n"
                "    shift words; ((CURRENT--))\n"
                "    case $words[1] in\n");
    for (const struct command_info *cmd = command_infos; cmd->name; cmd++) {
        buf_printf(b, "    %s) _arguments \\\n", cmd->name);
        for (const struct option_info *o = option_infos; o->name; o++)
            if (command_accepts(cmd, o))
                add_zsh_option(b, cmd, o);
        if (names_of(cmd))
            buf_printf(b, "        '*:name:{_quorate_names %s}' ;;\n", names_of(cmd));
        else
            buf_adds(b, "        '*:file:_files' ;;\n");
    }
    buf_adds(b, "    esac\n"
                "}\n"
                "if [[ $funcstack[1] == _quorate ]]; then _quorate \"$@\"; else compdef _quorate quorate; fi\n");
}

static void add_fish_text(struct buf *b, const char *text) {
    buf_adds(b, " -d '");
    for (; *text; text++)
        buf_printf(b, "%s%c", *text == '\'' || *text == '\\' ? "\\" : "", *text);
    buf_adds(b, "'\n");
}

static void fish(struct buf *b) {
    buf_adds(b, "function _quorate_runbooks; quorate doc 2>/dev/null | sed -n '1,/^$/d; /^library/q; s/^  \\\\([^ ]*\\\\).*/\\\\1/p'; end\n"
                "function _quorate_runs; echo last; quorate runs 2>/dev/null | cut -d ' ' -f 1; end\n");
    for (const struct command_info *cmd = command_infos; cmd->name; cmd++) {
        buf_printf(b, "complete -c quorate -n __fish_use_subcommand -f -a %s", cmd->name);
        add_fish_text(b, cmd->text);
        if (names_of(cmd))
            buf_printf(b, "complete -c quorate -n '__fish_seen_subcommand_from %s' -a '(%s)'\n", cmd->name, names_of(cmd));
        for (const struct option_info *o = option_infos; o->name; o++) {
            if (!command_accepts(cmd, o))
                continue;
            buf_printf(b, "complete -c quorate -n '__fish_seen_subcommand_from %s' -l %s", cmd->name, o->name);
            if (o->letter)
                buf_printf(b, " -s %c", o->letter);
            buf_adds(b, o->arg ? " -r" : "");
            if (o->bit == OPT_OUTPUT) {
                buf_adds(b, " -f -a '");
                add_output(b, cmd);
                buf_addc(b, '\'');
            }
            add_fish_text(b, o->text);
        }
    }
}

int cmd_completion(struct app *c) {
    static const struct {
        const char *name;
        void (*print)(struct buf *b);
    } shells[] = {{"bash", bash}, {"zsh", zsh}, {"fish", fish}};
    for (size_t i = 0; i < sizeof shells / sizeof *shells; i++)
        if (!strcmp(shells[i].name, c->argv[0])) {
            struct buf b = BUF_INIT;
            shells[i].print(&b);
            out_buf(stdout, &b);
            buf_done(&b);
            return EXIT_DONE;
        }
    out_printf(stderr, "quorate: unknown shell '%s'. Accepted: bash, zsh, fish\n", c->argv[0]);
    return EXIT_USAGE;
}
