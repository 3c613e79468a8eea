#include "runbook/step/keys.h"

#include "runbook/fields.h"

static const char *const on_failure_words[] = {"stop", "continue", NULL};

#define ONLY_WITH(text, ...) .only_with_text = (text), .only_with = (const char *const[]){__VA_ARGS__, NULL}
#define COMMANDS "command", "shell", "script"
#define ACTIONS "uses", "http", "copy", "fetch", "sleep", "fail"
#define GROUPS "steps", "first_of"
#define ONLY_WITH_PLACE ONLY_WITH("'command', 'shell', 'script', 'copy', 'fetch' or a group", COMMANDS, "copy", "fetch", GROUPS)
#define ONLY_WITH_PROGRAM ONLY_WITH("'command', 'shell', 'script' or a group", COMMANDS, GROUPS)
#define ONLY_WITH_CHANGE ONLY_WITH("an action or a command", COMMANDS, ACTIONS)
#define ONLY_WITH_LOOP ONLY_WITH("'for_each'", "for_each")

/* The table is read three times, because schema.h needs an array of plain fields. */
#define KEY(name, ...) INDEX_##name,
enum {
#include "runbook/step/keys.def"
};
#undef KEY

#define KEY(name, type, of, words, help, ...) {#name, type, false, help, of, words},
const struct field step_fields[] = {
#include "runbook/step/keys.def"
    {0},
};
#undef KEY

#define KEY(name, type, of, words, help, ...) {.field = &step_fields[INDEX_##name], .section = __VA_ARGS__},
const struct step_key step_keys[] = {
#include "runbook/step/keys.def"
    {0},
};
#undef KEY

const char *const key_section_titles[key_sections] = {
    [SECTION_FORM] = "what the step does (exactly one of these keys)",
    [SECTION_CONTEXT] = "where a command runs. A group passes these keys down",
    [SECTION_DETAIL] = "details",
    [SECTION_CONDITION] = "whether the step runs, and when",
    [SECTION_CLUSTER] = "what the step does to a cluster",
    [SECTION_GUARD] = "before and after the step",
    [SECTION_LOOP] = "for each item of a list",
    [SECTION_FAILURE] = "if the step fails or is rolled back",
    [SECTION_RESULT] = "the name and the result of the step",
};

const struct step_key *step_key_named(const char *name) {
    const struct field *f = field_named(step_fields, name);
    return f ? &step_keys[f - step_fields] : NULL;
}

bool step_key_has_steps(const char *name) {
    const struct field *f = field_named(step_fields, name);
    return f && f->of == step_fields;
}
