#include "cmd/doc/doc.h"

#include "cmd/new/example.h"
#include "runbook/site/cluster_state.h"
#include "ui/plan/screen.h"

#include <string.h>

/* Prints the keys of a cluster in the site, and the meaning of the keys with which a step changes its members. */

static const char *const roles[][2] = {
    {"leading", "`leads` holds"},
    {"following", "`follows` holds"},
    {"alone", "the member answers, but neither leads nor follows"},
    {"down", "its machine cannot be reached, its HTTP port refuses the connection, or `down` holds"},
    {"unknown", "any other failure, such as a refused login, a timeout or an empty answer. quorate concludes nothing from it"},
};

static const char *const steps[][2] = {
    {"promotes", "Before: no other member leads, follows or is unknown. With kind majority, fewer than a majority answer. The "
                 "member contains the data of each other one, or --discard names that one. "
                 "Each member that is down is fenced or attested. The loss has lasted for "
                 "`confirm`. After: the member leads. With kind majority, it is the only voter. This is the point of no return"},
    {"demotes", "Before: the member leads, and another one follows it. After: it does not lead. Followers then do not block "
                "`promotes`, which waits until its member has caught up. One step can have both keys"},
    {"joins", "Before: one other member leads, and no other member is joining. With `history`, the leader contains the member's "
              "data, or --discard names the member. After: the member follows, or leads all members that worked before"},
    {"stops", "Before: the cluster keeps its leader, or with kind majority its majority. After: the member is down. With `joins` "
              "for the same member, the step is a restart, and the member leads or follows afterwards. Its `started` must "
              "change. Without `started`, it must be seen down, or work for the time `confirm`"},
    {"fences", "After: the member is down, and its followers are alone. You promise that it cannot return. If the step or a step "
               "inside it fails, the member needs an attestation instead. For several methods, use `first_of`"},
};

void doc_cluster_keys(void) {
    doc_text("Under `clusters: NAME:`, a site describes how to ask a member for its role. diagnose then examines the cluster, "
             "each runbook can read state.NAME, and quorate refuses steps that can give two leaders. "
             "`quorate doc clusters.members` describes state.NAME, and `quorate doc clusters` lists the rules and findings.");
    doc_heading("keys");
    doc_fields(2, cluster_fields);
    doc_heading("roles. state.NAME has a sorted list for each");
    for (size_t i = 0; i < sizeof roles / sizeof *roles; i++)
        doc_entry(2, roles[i][0], "", roles[i][1]);
    doc_heading("keys of a step. quorate waits for the result for the step's `timeout`, or 60s");
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++)
        doc_entry(2, steps[i][0], "", steps[i][1]);
    doc_heading("two operators");
    doc_entry(2, "memory", "",
              "An unconfirmed promotion, an attestation and a fence outlast their run, in the journal and beside the lock. After a "
              "failed promotion, no other member is promoted until the first one leads, is fenced or attested, or has restarted.");
    doc_entry(2, "lock", "",
              "A run with one of these keys first locks the members that have `ssh`. So runs with other journals, "
              "ssh users or site names end with status 8. Without a majority of these members, the run needs the approval "
              "lock.minority. quorate unlock shows the lock, and removes it after a crash.");
    doc_entry(2, "place", "", "The link `holder` in /var/tmp/quorate-lock and /run/lock/quorate-lock, and in "
              "/var/lib/quorate-lock if this folder exists. It needs no sudo. Clusters on the same machine share it.");
    doc_heading("systems");
    doc_text("With `system`, a cluster needs only `members`. `quorate doc NAME` lists the settings and the runbooks of a system. "
             "Its runbooks read `cluster`, which is state.NAME with cluster.name and cluster.with. --cluster NAME chooses among "
             "several clusters. If `parse` gives `managed_by`, such as \"Sentinel\", quorate changes no roles.");
    struct arena *a = arena_new();
    doc_text(arena_printf(a, "To write a site: quorate new site DIR --example %s", example_choices(a)));
    arena_free(a);
    doc_example("example", "interp/cmd/doc/doc_cluster.yaml");
}

void doc_cluster_findings(struct arena *a, const struct site_cluster *cluster) {
    static const char *const repaired[][2] = {
        {"no_leader", "repair"}, {"two_leaders", "resolve"}, {"member_down", "rejoin"}, {"member_alone", "rejoin"}};
    static const char *const keys[][2] = {
        {"fault", "message"}, {"causes", "causes"}, {"remedy", "remedy"}, {"runbook", "repair"}};
    const struct val *runbooks = val_get(cluster->description, "runbooks"), *faults = val_get(cluster->description, "faults");
    doc_heading("findings of each cluster, and their runbooks. See quorate doc findings");
    for (size_t i = 0; i < sizeof repaired / sizeof *repaired; i++) {
        const struct val *names = val_get(runbooks, repaired[i][1]);
        struct buf b = BUF_INIT;
        buf_adds(&b, val_cstr(names) ? val_cstr(names) : "");
        for (size_t k = 0; val_at(names, k); k++) {
            buf_adds(&b, k ? ", " : "");
            val_show(val_at(names, k), &b, 0);
        }
        doc_beside(29, arena_printf(a, "  clusters.%s", repaired[i][0]), b.len ? b.data : "no runbook");
        buf_done(&b);
    }
    for (size_t i = 0; i < val_len(faults); i++) {
        doc_text("");
        for (size_t k = 0; k < sizeof keys / sizeof *keys; k++)
            doc_texts(keys[k][0], val_get(val_at(faults, i), keys[k][1]));
    }
    const struct val *risks = val_get(cluster->asking->doc, "risks");
    if (val_len(risks))
        doc_heading("risks. check --live reports them, unless --accept-risk names the ID");
    struct val *computed = val_map_new(a);
    for (size_t i = 0; i < val_len(risks); i++) {
        const char *id = val_get_str(val_at(risks, i), "id", ""), *message = val_get_str(val_at(risks, i), "message", "");
        struct buf b = BUF_INIT;
        for (const char *open; (open = strstr(message, "${{")) && strstr(open, "}}"); message = strstr(open, "}}") + 2)
            buf_printf(&b, "%.*s…", (int)(open - message), message);
        buf_adds(&b, message);
        if (strcmp(b.data, "…") != 0)
            doc_beside(29, arena_printf(a, "  %s", id), b.data);
        else
            val_map_set(a, computed, id, val_null());
        buf_done(&b);
    }
    if (val_len(computed))
        doc_beside(29, "  with a computed message:", names_text(a, computed));
}
