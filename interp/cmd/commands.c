#include "cmd/cmd.h"

#include "ui/terminal/out.h"

#include <stddef.h>
#include <string.h>

/* The tables of the commands and their options. They are not in main.c, because test programs with their own main function need
 * them. */

enum { LANGUAGE = OPT_SITE | OPT_LIBRARY, DECISIONS = OPT_ATTEST | OPT_DISCARD };
enum { SELECTION = OPT_LIMIT | OPT_CLUSTER };
enum { BINDING = LANGUAGE | OPT_REV | OPT_INPUT | DECISIONS | OPT_VERBOSE | OPT_OUTPUT | OPT_WORLD | OPT_EXPLORE | SELECTION };

const char *const command_group_titles[] = {
    [GROUP_CLUSTER] = "repair or change a cluster",
    [GROUP_PREPARE] = "write runbooks, and prove that they work",
    [GROUP_JOURNAL] = "read and move the records of runs",
    [GROUP_REFERENCE] = "reference",
};

/* The commands for an emergency come first. `quorate --help` lists only the first sentence of each text. */
const struct command_info command_infos[] = {
    {"repair", "", "Repair the whole site, the lowest layer first. quorate finds a fault, shows the plan for it, asks, and runs, "
                   "until no fault is left. With --world, it rehearses the repair. With --cluster, it repairs only this cluster.",
     (BINDING & ~OPT_LIMIT) | OPT_REPAIR | OPT_STORE | OPT_BECAUSE | OPT_UNFINISHED | OPT_SAVE_WORLD,
     0, 0, cmd_repair, GROUP_CLUSTER},
    {"diagnose", "", "Show the faults of the cluster, and how to repair them. The exit status is 1 if there is a fault. With -v, also show all "
                     "runbooks and capabilities.",
     LANGUAGE | OPT_REV | OPT_OUTPUT | OPT_WORLD | OPT_VERBOSE | OPT_STORE | OPT_UNFINISHED, 0, 0, cmd_diagnose, GROUP_CLUSTER},
    {"plan", "RUNBOOK|PLAN | --compare COMMIT",
     "Show what a run would do. The command reads the state of the cluster and changes nothing. Without a runbook, --compare "
     "shows each runbook that differs from the commit, and reads no cluster. With --world, it also plans these runbooks.",
     BINDING | OPT_SAVE | OPT_ALL_CLUSTERS, 0, 1, cmd_plan, GROUP_CLUSTER},
    {"run", "RUNBOOK|PLAN", "Make a plan and carry it out, or carry out a saved plan. A saved plan is refused if a new plan would be different.",
     (BINDING & ~OPT_WORLD) | OPT_YES | OPT_STORE | OPT_PARALLEL | OPT_DRY_RUN | OPT_ANSWER | OPT_BECAUSE | OPT_ALL_CLUSTERS |
         OPT_QUIET,
     1, 1, cmd_run, GROUP_CLUSTER},
    {"resume", "RUN", "Continue a run that has not finished or has failed. quorate shows the plan of the remaining steps. "
                      "RUN is the ID of the run, or 'last' for the site's newest run.",
     LANGUAGE | OPT_REV | OPT_INPUT | DECISIONS | OPT_VERBOSE | OPT_OUTPUT | OPT_YES | OPT_STORE | OPT_PARALLEL | OPT_EXPLORE | OPT_RESUME | OPT_ANSWER |
         OPT_BECAUSE, 1, 1, cmd_resume, GROUP_CLUSTER},
    {"report", "RUN", "Print a report of a run in Markdown or HTML. The report is for people who were not there. With -v, it includes the input and output of the steps. RUN is the "
                      "ID of the run, or 'last' for the site's newest run.",
     LANGUAGE | OPT_STORE | OPT_OUTPUT | OPT_VERBOSE, 1, 1, cmd_report, GROUP_JOURNAL},
    {"unlock", "[RUN]", "Show who holds the lock of the cluster, or remove the lock. With RUN, the command removes the lock of this run. Do this only if the run "
                        "will never continue.",
     OPT_SITE | OPT_STORE | OPT_YES, 0, 1, cmd_unlock, GROUP_CLUSTER},
    {"undo", "RUN", "Roll back a run with the 'undo' steps of its runbook. The rollback starts with the last step. quorate shows the plan, and "
                    "asks first. RUN is the ID of the run, or 'last' for the site's newest run.",
     LANGUAGE | OPT_REV | OPT_INPUT | DECISIONS | OPT_VERBOSE | OPT_OUTPUT | OPT_YES | OPT_STORE | OPT_PARALLEL | OPT_ANSWER |
         OPT_UNDO | OPT_BECAUSE, 1, 1, cmd_undo, GROUP_CLUSTER},
    {"runs", "", "List the runs of the site in the journal, the newest first.",
     OPT_SITE | OPT_STORE | OPT_OUTPUT | OPT_PRUNE, 0, 0, cmd_runs, GROUP_JOURNAL},
    {"show", "RUN", "Show what happened in a run. RUN is the ID of the run, or 'last' for the site's newest run.",
     LANGUAGE | OPT_STORE | OPT_OUTPUT | OPT_VERBOSE | OPT_FOLLOW, 1, 1, cmd_show, GROUP_JOURNAL},
    {"doc", "[NAME]", "Explain a runbook, a finding, an action or a file format. Without a name, print a list. For an unknown "
                      "name, search the runbooks. With -o markdown, print a runbook as a document for people without quorate.",
     LANGUAGE | OPT_REV | OPT_SOURCE | OPT_OUTPUT | OPT_CLUSTER, 0, 1, cmd_doc, GROUP_REFERENCE},
    {"check", "[DIR|RUNBOOK...] | --live",
     "Check runbooks, or with --live whether the site's recovery would work. Without a name, check the site and all its "
     "runbooks and drills. Without --live, the command needs no access to the cluster.",
     LANGUAGE | OPT_REV | OPT_OUTPUT | OPT_CLUSTER | OPT_LIVE | OPT_STORE | OPT_VERBOSE | OPT_QUIET,
     0, -1, cmd_check, GROUP_PREPARE},
    {"rehearse", "RUNBOOK|PLAN --world FILE", "Run a runbook or a plan in a simulated cluster. FILE describes the cluster. Waits take no real time.",
     BINDING | OPT_YES | OPT_PARALLEL | OPT_SEED | OPT_SAVE_WORLD | OPT_INJECT | OPT_ANSWER | OPT_BECAUSE,
     1, 1, cmd_rehearse, GROUP_PREPARE},
    {"test", "[DIR|FILE|RUNBOOK...]", "Run the test cases of runbooks. Each case has its own simulated cluster. The result also lists the branches that no case has "
                                      "reached.",
     LANGUAGE | OPT_OUTPUT | OPT_VERBOSE | OPT_COVERAGE, 0, -1, cmd_test, GROUP_PREPARE},
    {"drill", "[DIR|FILE|RUNBOOK...] --site FILE",
     "Break a disposable site, run the real runbooks, and verify the result. Without a name, run the drills of the site's "
     "library and of its systems. See quorate doc drill.",
     LANGUAGE | OPT_OUTPUT | OPT_VERBOSE | OPT_YES | OPT_STORE | OPT_CLUSTER | OPT_SEED | OPT_DRILL,
     0, -1, cmd_drill, GROUP_PREPARE},
    {"capture", "[RUNBOOK]", "Print the state of the cluster as a world file. Rehearsals and tests can use this file. quorate "
                             "leaves out all secrets that it knows. "
                             "With RUNBOOK, the file also has the readings of this runbook.",
     LANGUAGE | OPT_OUTPUT | OPT_WORLD | OPT_INPUT | OPT_CLUSTER, 0, 1, cmd_capture, GROUP_PREPARE},
    {"new", "FILE.yaml | site [DIR|FILE.yaml]",
     "Create a runbook with tests and a drill, or a site file. 'new site' asks an engine which machines its cluster has, "
                                                "or reads an inventory of Ansible. "
                                                "With DIR, it creates a git repository that also has a runbook, a hook, tests and a CI file.",
     OPT_FROM | OPT_SITE, 1, 2, cmd_new, GROUP_PREPARE},
    {"export", "RUN", "Print a run as a file for quorate import. The file has a checksum. RUN is the ID of the run, or 'last' for the site's newest run.",
     OPT_SITE | OPT_STORE, 1, 1, cmd_export, GROUP_JOURNAL},
    {"import", "FILE", "Add an exported run to the journal. If the journal has the run already, the records must be the same.",
     OPT_SITE | OPT_STORE, 1, 1, cmd_import, GROUP_JOURNAL},
    {"completion", "bash|zsh|fish",
     "Print a completion script for a shell. To load the script: source <(quorate completion bash)",
     0, 1, 1, cmd_completion, GROUP_REFERENCE},
    {"schema", "[runbook|test|drill|site|system]",
     "Print the JSON Schema of runbooks, tests, drills, site files or a system.yaml. Editors can use it.",
     0, 0, 1, cmd_schema, GROUP_REFERENCE},
    {"man", "[COMMAND]", "Print a manual page. To read the page: quorate man | man -l -", 0, 0, 1, cmd_man, GROUP_REFERENCE},
    {0},
};

const struct option_info option_infos[] = {
    {"site", 's', "FILE", OPT_SITE, KIND_TEXT, offsetof(struct options, site), "the site file (default: $QUORATE_SITE, or ./site.yaml)"},
    {"library", 'L', "DIR", OPT_LIBRARY, KIND_WORDS, offsetof(struct options, library),
     "a folder with stdlib/ and runbooks/. Its files override the built-in files (default: $QUORATE_LIBRARY)"},
    {"rev", 0, "COMMIT", OPT_REV, KIND_TEXT, offsetof(struct options, rev), "read the library's folders from this git commit, not from the work tree"},
    {"input", 'i', "NAME=VALUE", OPT_INPUT, KIND_WORDS, offsetof(struct options, inputs),
     "set an input. NAME=@FILE reads the value from a YAML file, or a secret from a text file"},
    {"inputs", 'I', "FILE", OPT_INPUT, KIND_TEXT, offsetof(struct options, inputs_file), "a YAML file with inputs"},
    {"attest", 'A', "NODE,...", OPT_ATTEST, KIND_WORDS, offsetof(struct options, attest),
     "confirm that these machines cannot come back with their old state. For a primary with replicas: that they are off, and "
     "that you keep clients from them until they have rejoined. --yes does not confirm this. Write NODE:untried if "
     "quorate has not tried to reach the machine"},
    {"discard", 0, "NODE,...", OPT_DISCARD, KIND_WORDS, offsetof(struct options, discard),
     "give up the data that only these members have (recorded in the journal). --yes does not give up data"},
    {"cluster", 0, "NAME", OPT_CLUSTER, KIND_TEXT, offsetof(struct options, cluster),
     "the cluster of the site for the runbook, if several fit"},
    {"all-clusters", 0, NULL, OPT_ALL_CLUSTERS, KIND_FLAG, offsetof(struct options, all_clusters),
     "once for each cluster that fits. A failed run stops the others, unless the runbook is `routine`"},
    {"limit", 0, "NODE,GROUP,...", OPT_LIMIT, KIND_WORDS, offsetof(struct options, limit),
     "loops over nodes skip all other nodes. A step that would change another node outside such a loop refuses the plan"},
    {"yes", 'y', NULL, OPT_YES, KIND_FLAG, offsetof(struct options, yes), "answer yes to every approval (recorded in the journal)"},
    {"dry-run", 0, NULL, OPT_DRY_RUN, KIND_FLAG, offsetof(struct options, dry_run), "only show the plan, like quorate plan"},
    {"dry-run", 0, NULL, OPT_RESUME, KIND_FLAG, offsetof(struct options, dry_run), "only show the plan of the remaining steps"},
    {"approve", 0, "STEP", OPT_RESUME, KIND_WORDS, offsetof(struct options, approve),
     "answer yes to the approval of this step, or to the question for which quorate has printed RUNBOOK@ID"},
    {"yes", 'y', NULL, OPT_REPAIR, KIND_FLAG, offsetof(struct options, yes),
     "approve each plan without a loss and without a point of no return"},
    {"approve", 0, "RUNBOOK", OPT_REPAIR, KIND_WORDS, offsetof(struct options, approve_runbooks),
     "approve each plan of this runbook, also with a loss, with a lock on a minority, or instead of a cheaper repair by hand. "
     "RUNBOOK@ID, as repair prints it, approves only one plan"},
    {"dry-run", 0, NULL, OPT_REPAIR, KIND_FLAG, offsetof(struct options, dry_run), "only list the expected runbooks"},
    {"dry-run", 0, NULL, OPT_UNDO, KIND_FLAG, offsetof(struct options, dry_run), "only show the plan of the rollback"},
    {"approve", 0, "STEP", OPT_UNDO, KIND_WORDS, offsetof(struct options, approve),
     "roll back although this step has destroyed data (--yes does not approve this), run the undo steps of this failed step, "
     "or approve this undo step"},
    {"skip", 0, "STEP", OPT_UNDO, KIND_WORDS, offsetof(struct options, skip), "leave out the undo steps of this failed step"},
    {"retry", 0, NULL, OPT_RESUME, KIND_FLAG, offsetof(struct options, retry), "repeat the steps that made the run fail"},
    {"done", 0, "STEP", OPT_RESUME, KIND_WORDS, offsetof(struct options, done), "you did this step by hand. Unless the step is `manual`, the observed state must confirm this"},
    {"answer", 0, "STEP=VALUE", OPT_ANSWER, KIND_WORDS, offsetof(struct options, answer),
     "the value for a step with `prompt`, or the lost output of a step with `secret`. For a secret, write STEP=@FILE"},
    {"skip", 0, "STEP", OPT_RESUME, KIND_WORDS, offsetof(struct options, skip), "do not carry out this step. This option needs --because"},
    {"because", 0, "WHY", OPT_BECAUSE, KIND_TEXT, offsetof(struct options, because),
     "a reason or a ticket number for the journal and the report. With resume: the reason for --skip"},
    {"world", 'w', "FILE", OPT_WORLD, KIND_TEXT, offsetof(struct options, world), "a world file: use this simulated cluster instead of the real one"},
    {"store", 'S', "URL", OPT_STORE, KIND_TEXT, offsetof(struct options, store),
     "the journal (sqlite:PATH or etcd://HOST:PORT,...). The default is the site's journal, or a file below $XDG_STATE_HOME"},
    {"parallel", 'j', "N", OPT_PARALLEL, KIND_TEXT, offsetof(struct options, parallel), "maximum number of actions at the same time (default 4)"},
    {"events", 0, "N", OPT_EXPLORE, KIND_TEXT, offsetof(struct options, events),
     "maximum number of unexpected cluster events in each explored sequence (default 1)"},
    {"max-states", 0, "N", OPT_EXPLORE, KIND_TEXT, offsetof(struct options, max_states), "maximum number of states to explore (default 200000)"},
    {"max-seconds", 0, "N", OPT_EXPLORE, KIND_TEXT, offsetof(struct options, max_seconds),
     "maximum time for the exploration, in seconds on a machine of average speed (default 10)"},
    {"accept-risk", 0, "RULE", OPT_EXPLORE | OPT_LIVE, KIND_WORDS, offsetof(struct options, accept_risk),
     "accept a plan that can break this rule (recorded in the journal), or for check --live the ID of a warning"},
    {"seed", 0, "N", OPT_SEED, KIND_TEXT, offsetof(struct options, seed),
     "the seed for the random numbers of a rehearsal, or for --crashes"},
    {"prune", 0, "AGE", OPT_PRUNE, KIND_TEXT, offsetof(struct options, prune),
     "delete the runs that are older than this, such as 90d. The newest and the unfinished runs stay"},
    {"dry-run", 0, NULL, OPT_PRUNE, KIND_FLAG, offsetof(struct options, dry_run), "only show what --prune would delete"},
    {"crashes", 0, "N|all", OPT_DRILL, KIND_TEXT, offsetof(struct options, crashes),
     "repeat each case, kill its run at N records of the journal, and resume it. Each repeatable step also runs twice"},
    {"case", 0, "TEXT", OPT_DRILL, KIND_TEXT, offsetof(struct options, only_case),
     "only the cases with this text in their names"},
    {"save-world", 0, "FILE", OPT_SAVE_WORLD, KIND_TEXT, offsetof(struct options, save_world),
     "after the rehearsal, write the simulated cluster to this world file"},
    {"fail", 0, "STEP[#N][:HOW]", OPT_INJECT, KIND_WORDS, offsetof(struct options, fail),
     "set the outcome of a step: failed, lost, lost-before or an outcome of its action. For a wait: timeout or holds. #N selects attempt N"},
    {"event", 0, "STEP:EVENT[=CHOICE]", OPT_INJECT, KIND_WORDS, offsetof(struct options, event), "make this event happen in the cluster when the step begins"},
    {"out", 'O', "FILE", OPT_SAVE, KIND_TEXT, offsetof(struct options, out), "save the plan to a file, for quorate run FILE"},
    {"compare", 0, "COMMIT", OPT_SAVE, KIND_TEXT, offsetof(struct options, compare),
     "show how the steps, the runbook and the site differ from this git commit, for the same state"},
    {"detailed-exitcode", 0, NULL, OPT_SAVE, KIND_FLAG, offsetof(struct options, detailed), "exit with status 10 if the plan changes something"},
    {"min-coverage", 0, "N", OPT_COVERAGE, KIND_TEXT, offsetof(struct options, min_coverage), "fail if the cases reach less than N % of a runbook's branches"},
    {"from", 0, "ENGINE", OPT_FROM, KIND_TEXT, offsetof(struct options, from),
     "for 'new site': an engine of the cluster, or of the machine with your applications, as unix://PATH, tcp://HOST:PORT or "
     "ssh://[USER@]HOST. Without DIR, the default is the engine that docker uses"},
    {"inventory", 0, "FILE", OPT_FROM, KIND_TEXT, offsetof(struct options, inventory),
     "for 'new site': take the machines from the output of ansible-inventory --list. '-' is standard input"},
    {"example", 0, "NAME", OPT_FROM, KIND_TEXT, offsetof(struct options, example),
     "for 'new site DIR': copy an example site. Each shipped system has one with its name, and quorate doc cluster lists all"},
    {"update", 0, NULL, OPT_FROM | OPT_COVERAGE, KIND_FLAG, offsetof(struct options, update),
     "for 'new site': add the machines and applications that the site file lacks, and keep all else. For 'test': write the "
     "transcript NAME.test.out beside each test file"},
    {"ignore-run", 0, NULL, OPT_UNFINISHED, KIND_FLAG, offsetof(struct options, ignore_run),
     "give advice although a run has not finished. Use this only if you will never continue the run"},
    {"live", 0, NULL, OPT_LIVE, KIND_FLAG, offsetof(struct options, live),
     "imagine faults, and check on the real machines what their repairs and the other runbooks need. Changes nothing. The exit "
     "status is 1 if something is not ready"},
    {"follow", 0, NULL, OPT_FOLLOW, KIND_FLAG, offsetof(struct options, follow),
     "print new records until the run stops. Ctrl-C does not stop the run. The exit status is 0 after any outcome"},
    {"source", 0, NULL, OPT_SOURCE, KIND_FLAG, offsetof(struct options, source), "print the Lua or YAML text"},
    {"output", 'o', "", OPT_OUTPUT, KIND_TEXT, offsetof(struct options, output), "the output format. The first format is the default"},
    {"verbose", 'v', NULL, OPT_VERBOSE, KIND_FLAG, offsetof(struct options, verbose), "show more details"},
    {"quiet", 0, NULL, OPT_QUIET, KIND_FLAG, offsetof(struct options, quiet),
     "for cron: print the output only if the exit status is not 0, and otherwise only the warnings of a run. Ask no questions"},
    {"color", 0, "WHEN", 0, KIND_TEXT, offsetof(struct options, color), "use colors: auto (default), always or never"},
    {"help", 'h', NULL, 0, KIND_FLAG, offsetof(struct options, help), "show this help"},
    {0},
};

/* The output formats of each command. The last entry is the default. */
static const struct {
    const char *command;
    const char *words[7];
} outputs[] = {
    {"check", {"text", "json", "github", "sarif", "junit", "prometheus", NULL}},
    {"test", {"text", "tap", "junit", NULL}},
    {"drill", {"text", "tap", "junit", "json", "html", NULL}},
    {"plan", {"text", "json", "html", "markdown", NULL}},
    {"rehearse", {"text", "json", "html", NULL}},
    {"doc", {"text", "markdown", NULL}},
    {"report", {"markdown", "html", NULL}},
    {"capture", {"yaml", "json", NULL}},
    {"", {"text", "json", NULL}},
};

const char *const *output_words(const struct command_info *cmd) {
    size_t i = 0;
    while (*outputs[i].command && strcmp(outputs[i].command, cmd->name) != 0)
        i++;
    return outputs[i].words;
}

bool command_accepts(const struct command_info *cmd, const struct option_info *o) {
    return !o->bit || (o->bit & cmd->options);
}

size_t command_summary_len(const struct command_info *cmd) {
    const char *end = strstr(cmd->text, ". ");
    return end ? (size_t)(end + 1 - cmd->text) : strlen(cmd->text);
}

const struct command_info *command_named(const char *name) {
    const char *names[32];
    size_t n = 0;
    for (const struct command_info *i = command_infos; i->name; i++) {
        if (!strcmp(i->name, name))
            return i;
        names[n++] = i->name;
    }
    const char *near = nearest_name(name, names, n);
    out_printf(stderr, "quorate: unknown command '%s'.%s%s%s See quorate --help\n", name, near ? " Did you mean '" : "", near ? near : "", near ? "'?" : "");
    return NULL;
}
