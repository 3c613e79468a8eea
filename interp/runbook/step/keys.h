/* keys.h: the keys of a step. Loading, `quorate doc`, `quorate schema` and the plan all read this table. */
#ifndef RUNBOOK_STEP_KEYS_H
#define RUNBOOK_STEP_KEYS_H

#include "runbook/runbook.h"

/* The sections of `quorate doc step`, in the order in which authors need them. */
enum key_section {
    SECTION_FORM, /* a step has exactly one key of this section */
    SECTION_CONTEXT,
    SECTION_DETAIL,
    SECTION_CONDITION,
    SECTION_CLUSTER,
    SECTION_GUARD,
    SECTION_LOOP,
    SECTION_FAILURE,
    SECTION_RESULT,
    key_sections
};

enum key_flag {
    KEY_FOR_WRAPPER = 1,    /* the key moves to the group around the step, see step.wrapped */
    KEY_IS_SETTING = 2,     /* `plan -v` prints the value as it is written */
    KEY_NOT_RUNBOOK = 4,    /* `uses` must not name a runbook */
    KEY_NOT_PROBE = 8,      /* `uses` must not name a probe */
    KEY_NOT_WAIT = 16,      /* `uses` must not name a wait */
    KEY_FOR_REBOOT = 32,    /* a step that uses host.reboot can also have the key */
    KEY_FOR_CHANGE = 64,    /* each step with a key such as `promotes` can also have the key */
    KEY_ALLOWS_EFFECT = 128 /* a step with this form can have `effect` */
};

struct step_key {
    const struct field *field; /* the name, the types and the help text: an entry of step_fields */
    enum key_section section;
    unsigned flags;
    enum step_kind kind;       /* for a form */
    const char *action;        /* for a short form: the action of the library that the key stands for */
    const char *input;         /* the input of this action that gets the value. NULL: the value is the map of inputs */
    const char *const *only_with; /* the step must have one of these keys, ended by NULL. NULL: each step can have the key */
    const char *only_with_text;   /* the same for the error message */
};

extern const struct step_key step_keys[]; /* in the last entry, `field` is NULL */
extern const char *const key_section_titles[key_sections];

/* Returns NULL if a step cannot have this key. */
const struct step_key *step_key_named(const char *name);
/* Whether the value of the key is a list of steps. */
bool step_key_has_steps(const char *name);

#endif
