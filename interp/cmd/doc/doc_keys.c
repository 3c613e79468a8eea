#include "cmd/doc/doc.h"

#include "runbook/drill.h"
#include "runbook/fields.h"
#include "runbook/site/health.h"
#include "runbook/step/keys.h"
#include "ui/terminal/out.h"

#include <string.h>

/* Prints the keys of runbooks, of their tests and of sites. */

void doc_runbook_keys(void) {
    doc_text("The keys of a runbook. `quorate new FILE.yaml` writes an example, `quorate check FILE.yaml` checks a runbook, and `quorate schema` prints the JSON "
             "Schema for editors. quorate doc step lists the keys of a step.");
    doc_heading("keys");
    for (const struct field *f = runbook_fields; f->key; f++) {
        doc_field(2, f);
        if (!strcmp(f->key, "inputs"))
            doc_fields(4, input_fields);
        else if (!strcmp(f->key, "state"))
            doc_fields(4, state_fields);
    }
    doc_heading("a reading under `state`");
    doc_fields(2, reading_fields);
    doc_example("example", "interp/cmd/new/new.yaml");
}

void doc_inputs(void) {
    doc_text("The keys and types of an input. A runbook declares its inputs under `inputs`, and a Lua file as inputs = { NAME = { type = \"string\", … } }. quorate "
             "checks every value, also the result of a ${{ … }}.");
    doc_heading("in a runbook");
    doc_fields(2, input_fields);
    doc_heading("in a Lua file");
    doc_fields(2, declared_input_fields);
    doc_heading("types");
    doc_fields(2, value_types);
}

void doc_schema(void) {
    doc_text("The schema of a probe describes the value that `run` returns. If the value does not fit the schema, the probe fails. `quorate check` uses the schema "
             "to find wrong names in expressions.");
    doc_heading("keys");
    doc_fields(2, schema_fields);
    doc_heading("example");
    out_adds(stdout, "  schema = { type = \"map\", keys = {\n"
                     "    frozen = { type = \"boolean\", required = true },\n"
                     "    nodes = { type = \"list\", required = true, of = { type = \"string\" } },\n"
                     "    owner = { type = \"string\", required = false },    -- can be missing\n"
                     "  } },\n");
}

/* ---- steps ---- */

void doc_step_keys(void) {
    doc_text("The keys of a step. EXPRESSION is a Lua expression. Other values can contain ${{ EXPRESSION }}. See quorate doc expressions. A step without `needs` "
             "begins when the step before it has ended.");
    for (enum key_section section = 0; section < key_sections; section++) {
        doc_heading(key_section_titles[section]);
        for (const struct step_key *k = step_keys; k->field; k++)
            if (k->section == section)
                doc_field(2, k->field);
    }
    doc_example("example", "interp/cmd/doc/doc_step.yaml");
}

/* ---- tests and sites ---- */

void doc_test_keys(void) {
    doc_text("The keys of NAME.test.yaml, which tests the runbook NAME.yaml beside it. `quorate test` runs its cases without a cluster.");
    doc_heading("keys");
    doc_fields(2, test_fields);
    doc_heading("outcomes for `fail`");
    doc_entry(2, "failed", "", "the step fails, and has changed nothing");
    doc_entry(2, "lost", "", "the step was done, but quorate got no answer");
    doc_entry(2, "lost-before", "", "the step was not done, and quorate got no answer");
    doc_entry(2, "timeout, holds", "", "for a wait: the timeout expires, or the condition becomes true");
    doc_entry(2, "others", "", "outcomes that the action declares, which quorate doc ACTION lists");
    doc_example("example, for the runbook that `quorate new` writes", "interp/cmd/new/new.test.yaml");
}

void doc_world_keys(void) {
    doc_text("A world file describes a cluster. With --world FILE, diagnose, plan and rehearse use this cluster instead of the "
             "real one. Tests name the file under `world`. quorate capture writes a world file, and so does "
             "quorate rehearse --save-world FILE.");
    doc_heading("keys");
    doc_fields(2, world_fields);
    doc_heading("each node");
    doc_entry(2, "address, groups, labels", "", "as in the site file");
    doc_entry(2, "engine", ": true|false", "whether the node has an engine (default: true)");
    doc_heading("each part of `state`");
    doc_text("A part has the keys that its probe returns. quorate doc PROBE lists them, and quorate doc clusters.members lists "
             "those of a cluster. A rehearsal changes the parts by the effects of its steps. Clusters, inputs and settings "
             "come from the site file. A cluster needs only `kind` and `members`. If the site has none of the world's clusters, a "
             "part with the name of a system is a cluster of this system, so the world needs no site.");
    doc_example("example, for the site in `quorate doc cluster`", "interp/cmd/doc/doc_world.yaml");
}

void doc_drill_keys(void) {
    doc_text("The keys of NAME.drill.yaml, which drills the runbook NAME.yaml beside it. `quorate drill --site FILE` breaks a "
             "disposable site. For each case, it runs `reset`, waits until diagnose finds no fault, and then runs `break`, "
             "the runbook and `verify`. A drill approves each step, leaves out manual steps, and has no terminal. If the "
             "site describes no cluster, quorate cannot check its health, so `reset` must wait for it.");
    doc_heading("keys");
    doc_fields(2, drill_fields);
    doc_heading("in the site file");
    doc_field(2, field_named(site_fields, "drills"));
    doc_heading("marks, which quorate never creates, and reads again before each case");
    doc_entry(2, "a node with ssh", "", "the file /etc/quorate/disposable has the name of the site");
    doc_entry(2, "an engine", "", "has the label quorate.disposable=NAME, with the name of the site");
    doc_example("example, for the runbook that `quorate new` writes", "interp/cmd/new/new.drill.yaml");
}

void doc_site_keys(struct app *c) {
    doc_text("The keys of a site file. `quorate new site --from ENGINE` writes a site file with all machines that an engine knows. Relative paths begin at the "
             "folder of the site file.");
    doc_heading("keys");
    for (const struct field *f = settings_fields(c->arena, c->lib, site_fields); f->key; f++) {
        doc_field(2, f);
        if (!strcmp(f->key, "nodes"))
            doc_fields(4, node_fields);
        if (!strcmp(f->key, "health"))
            doc_fields(4, health_fields);
    }
    doc_example("example", "interp/cmd/doc/doc_site.yaml");
}
