#include "runbook/fields.h"

const struct field source_fields[] = {
    {"document", F_STRING, true, "the title or name of the document", NULL, NULL},
    {"section", F_STRING, false, "the section of the document", NULL, NULL},
    {"url", F_STRING, false, "the address of the document", NULL, NULL},
    {0},
};

const struct field hook_fields[] = {
    {"file", F_STRING, true, "a Lua file in the site's library folders", NULL, NULL},
    {"allow", F_LIST, false, "the permissions that the file needs. One without a target, such as http, means the targets "
                             "that the site grants. See quorate doc permissions", NULL, NULL},
    {0},
};

const struct field state_fields[] = {
    {"probe", F_STRING, true, "the probe that observes this part of the state", NULL, NULL},
    {"with", F_MAP, false, "inputs of the probe", NULL, NULL},
    {0},
};

const struct field fix_fields[] = {
    {"runbook", F_STRING | F_TEMPLATE, true, "the runbook that the suggested command plans", NULL, NULL},
    {"inputs", F_MAP | F_TEMPLATE, false, "values for --input. quorate omits an input whose value is nil", NULL, NULL},
    {"attest", F_LIST | F_TEMPLATE, false, "machines for --attest. The advice must say what the operator confirms", NULL, NULL},
    {"accept", F_LIST | F_TEMPLATE, false, "rules for --accept-risk", NULL, NULL},
    {"advice", F_STRING | F_TEMPLATE, false, "the words before the command, such as 'To add managers'", NULL, NULL},
    {"later", F_BOOL | F_TEMPLATE, false,
     "true: the command only works after the work that the advice names, or after an earlier fix. quorate shows it without "
     "planning it", NULL, NULL},
    {"if", F_EXPR, false, "suggests the command only if this condition is true", NULL, NULL},
    {0},
};

const struct field_alias fix_aliases[] = {{"with", "inputs"}, {"uses", "runbook"}, {"when", "if"}, {"message", "advice"}, {0}};

const struct field reading_fields[] = {
    {"command", F_LIST | F_TEMPLATE, false, "a program and its arguments. It must not change anything", NULL, NULL},
    {"shell", F_STRING, false, "a script for sh -e. It must not change anything", NULL, NULL},
    {"script", F_STRING, false, "a script in a file, as in a step. It must not change anything", NULL, NULL},
    {"http", F_MAP, false, "a request, as in a step. It must not change anything", NULL, NULL},
    {"parse", F_EXPR, false, "computes `value` from stdout, stderr, body, status or value", NULL, NULL},
    {"for_each", F_LIST | F_TEMPLATE, false, "reads once for each item. The reading is then a map by item", NULL, NULL},
    {"parallel", F_INT, false, "how many items are read at the same time (default 16)", NULL, NULL},
    {"timeout", F_DURATION, false, "the time limit for one item (default 30s)", NULL, NULL},
    {"on", F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"become", F_BOOL | F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"env", F_MAP | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"cwd", F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {"stdin", F_STRING | F_TEMPLATE, false, "as in a step", NULL, NULL},
    {0},
};

const struct field prompt_fields[] = {
    {"description", F_STRING | F_TEMPLATE, true, "the value that the operator must type", NULL, NULL},
    {"type", F_STRING, false, "the type of the value (default: string). For a secret, give the step `secret: true`",
     NULL, value_type_names},
    {"enum", F_LIST, false, "the accepted values", NULL, NULL},
    {"pattern", F_STRING, false, "a POSIX extended regular expression that the whole value must match", NULL, NULL},
    {"min", F_NUMBER | F_STRING, false, "the smallest value or length", NULL, NULL},
    {"max", F_NUMBER | F_STRING, false, "the largest value or length", NULL, NULL},
    {"items", F_STRING, false, "the type of the items of a list", NULL, value_type_names},
    {0},
};

static const char *const severities[] = {"error", "warning", NULL};

#define CHECK_FIELDS \
    {"id", F_STRING, false, "a name for tests and for programs that read JSON, such as even-managers", NULL, NULL}, \
    {"check", F_EXPR, true, "a condition that must be true", NULL, NULL}, \
    {"message", F_STRING | F_TEMPLATE, false, \
     "the message if the condition is false (default: the condition and the values that it read)", NULL, NULL}, \
    {"fix", F_MAP | F_LIST | F_TEMPLATE | F_LATER, false, "the command to suggest if the condition is false, or a list of them", \
     fix_fields, NULL}

const struct field check_fields[] = {
    CHECK_FIELDS,
    {"lasting", F_BOOL, false, "true: time alone does not change the condition, so the run does not wait for it", NULL, NULL},
    {0},
};

const struct field precondition_fields[] = {
    CHECK_FIELDS,
    {"lasting", F_BOOL, false,
     "true: neither the fault nor the run changes the condition. So resume checks it again, and check --live tests that of a "
     "runbook", NULL, NULL},
    {"severity", F_STRING, false, "with warning, a false or unobserved condition does not refuse the plan (default: error)", NULL,
     severities},
    {0},
};

const struct field retry_fields[] = {
    {"attempts", F_INT, true, "the number of attempts, including the first", NULL, NULL},
    {"delay", F_DURATION, false, "the time before the second attempt (default 1s)", NULL, NULL},
    {"backoff", F_NUMBER, false, "multiplies the delay after each further attempt (default 1)", NULL, NULL},
    {"max_delay", F_DURATION, false, "the longest delay (default: no limit)", NULL, NULL},
    {0},
};

const struct field input_fields[] = {
    {"type", F_STRING, true, "the type of the value", NULL, value_type_names},
    {"default", F_ANY, false, "the value if the input is not given. The default can read the state", NULL, NULL},
    {"required", F_BOOL, false, "whether the input must be given. A secret is required unless this is false", NULL, NULL},
    {"enum", F_LIST, false, "the accepted values", NULL, NULL},
    {"pattern", F_STRING, false, "a POSIX extended regular expression that the whole value must match", NULL, NULL},
    {"min", F_NUMBER | F_STRING, false, "the smallest value (a number, a duration or a size), or the minimum length of a string or list",
     NULL, NULL},
    {"max", F_NUMBER | F_STRING, false, "the largest value or length", NULL, NULL},
    {"items", F_STRING, false, "the type of the items of a list, or of the values of a map", NULL, value_type_names},
    {"keys", F_STRING, false, "the type of the keys of a map", NULL, value_type_names},
    {"description", F_STRING, false, "the purpose of the input, in one line", NULL, NULL},
    {"from", F_LIST | F_STRING, false, "where to read the value if none is given: env:NAME, file:PATH, command:WORDS, prompt", NULL, NULL},
    {0},
};

const struct field runbook_fields[] = {
    {"runbook", F_STRING, false, "the name of the runbook, such as db/failover (default: from its path)", NULL, NULL},
    {"version", F_STRING, false, "the version of the runbook, such as 1.0.0", NULL, NULL},
    {"title", F_STRING, false, "one line that says what the runbook does", NULL, NULL},
    {"description", F_STRING, false, "when to use the runbook, and what it does", NULL, NULL},
    {"source", F_MAP, false, "the document that the runbook implements", source_fields, NULL},
    {"routine", F_BOOL, false, "true for backups and similar work. diagnose does not suggest routine runbooks as repairs", NULL, NULL},
    {"lock", F_STRING, false,
     "the name of a lock in the journal, which a run takes instead of the site's lock. Runs with different names do not block "
     "each other. A run that changes members or engines still takes their locks", NULL, NULL},
    {"helper", F_BOOL, false,
     "true for a part of other runbooks. doc and diagnose do not list it, and its branches count in their coverage", NULL, NULL},
    {"requires", F_LIST | F_STRING, false, "capabilities that must work, such as db.quorum", NULL, NULL},
    {"inputs", F_MAP, false, "the inputs, as NAME: {type, default, …}", NULL, NULL},
    {"vars", F_MAP, false, "values as NAME: value, computed once when the runbook begins. Expressions read vars.NAME",
     NULL, NULL},
    {"hooks", F_LIST, false, "the site's own Lua files that the runbook uses", hook_fields, NULL},
    {"state", F_MAP, false, "the parts of the state, as NAME: {probe, with} or as a reading NAME: {command, parse, …}", NULL, NULL},
    {"preconditions", F_LIST, false, "conditions that must be true before the run", precondition_fields, NULL},
    {"setup", F_LIST | F_LATER, false, "steps that run first, and again if resume continues the run after `always`", step_fields,
     NULL},
    {"steps", F_LIST | F_LATER, true, "the steps", step_fields, NULL},
    {"always", F_LIST | F_LATER, false,
     "steps that run however the steps end, before the postconditions. They can read `outcome`", step_fields, NULL},
    {"postconditions", F_LIST, false, "conditions that must be true at the end", check_fields, NULL},
    {0},
};

/* foreign.c has the keys of Ansible and GitHub Actions. */
const struct field_alias step_aliases[] = {
    {"foreach", "for_each"}, {"depends_on", "needs"}, {"after", "needs"},    {"finally", "always"},
    {"cmd", "command"},      {"exec", "command"},     {"params", "with"},    {"inputs", "with"},
    {"action", "uses"},      {"use", "uses"},         {"interval", "every"}, {"check", "verify"},   {"confirm", "approve"},
    {"continue_on_error", "on_failure"}, {0},
};

const struct field_alias runbook_aliases[] = {
    {"parameters", "inputs"}, {"params", "inputs"}, {"probes", "state"}, {"checks", "preconditions"}, {"pre", "preconditions"}, {"post", "postconditions"}, {0},
};
