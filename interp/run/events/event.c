#include "run/events/event.h"

#include "base/redact.h"
#include "run/events/old_formats.h"
#include "value/json.h"
#include "value/redacted.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

const struct event_info event_infos[EV_COUNT] = {
    [EV_RUN_STARTED] = {"run.started", "A run began.",
                        {{"run", "ID of the run"},
                         {"runbook", "name"},
                         {"version", "version of the runbook"},
                         {"file", "the runbook's file"},
                         {"digest", "SHA-256 of the runbook's text"},
                         {"library", "digest of the library files in use"},
                         {"site", "name"},
                         {"inputs", "the values after binding, with *** instead of secrets"},
                         {"vars", "the runbook's variables; absent if it has none"},
                         {"attested", "members that the operator has attested. "
                                      "These members cannot come back with their old state, or nothing needs their old data"},
                         {"allows_return", "true for a primary with replicas. An attested member is then off, and gets no "
                                           "clients until it has rejoined"},
                         {"discarded", "members whose data the operator has given up; absent if there are none"},
                         {"accepted", "accepted risks of the plan: {rule: how the rule can be broken}"},
                         {"risks", "all rules that --accept-risk named"},
                         {"plan", "ID and SHA-256 of the saved plan; absent without a saved plan"},
                         {"about", "the program, its user, and the commit of the runbook: {version, host, user, uid, pid, yes, "
                                   "because, git, drill, machines, place, repair, fault, approval, health, targets, "
                                   "typed_paths, given, parallel}. parallel: the text of --parallel. "
                                   "given: the names of the inputs from the user or from a repair. "
                                   "targets: the digests of variables such as KUBECONFIG. "
                                   "typed_paths: those that quorate has made absolute, as {path: {input, relative}}. "
                                   "health: the entries of `health` that state.observed has. "
                                   "repair: how the plan of a round of `repair` was approved. fault: its {layer, finding, what}. "
                                   "approval: the value of --approve that names this plan. "
                                   "machines: where each node leads, as {node: {ssh, jump, engine, address}}. "
                                   "place: the working directory inside the checkout of the site. "
                                   "yes: whether --yes was given. because: the text of --because. "
                                   "drill: {id, trial, case, runbook, part}, if a drill has started the run"},
                         {"real", "false for a rehearsal"},
                         {"asked", "the name or file of the runbook on the command line"},
                         {"folder", "the working directory, to which relative paths refer"},
                         {"planned", "the lines of the plan: "
                                     "{path: {will, known, step, with, why, change, destroys, stock, count, arrival}}"},
                         {"shown", "the plan for the steps that destroy data: "
                                   "{path: {with, values, asks, skipped, listed, items, losers}}"},
                         {"feeds", "what else the steps depend on, such as values of the site and digests of files: "
                                   "{use: {values, checks, control, head}}"},
                         {"uses", "hashes of the text of each use, which is the path of a step without its items: "
                                  "{use: {text, opens, gate, loses, head}}. The use \"\" is the main runbook"},
                         {"cluster", "the cluster of a system's runbook, or that of --cluster; otherwise absent"},
                         {"limit", "the nodes of --limit; absent without this option"},
                         {"named", "the names and IDs of the machines, records and services that the plan changes"},
                         {"steps", "hashes of the steps by the names of their runbooks: {\"RUNBOOK:ID\": 128 bits}. "
                                   "\"RUNBOOK:ID opens\" covers the list and the condition of a step, "
                                   "and \"RUNBOOK KEY\" a key such as `vars` in a runbook"}}},
    [EV_OBSERVED] = {"state.observed", "The observed value of a part of the state is new or has changed.",
                     {{"part", "name"}, {"value", "the result of the probe, or the reason why the probe failed"},
                      {"partial", "true if the value has only those items of a reading that were read again"},
                      {"memory", "for a cluster, after a change: the promotions, attestations and fences that outlast the run, "
                                 "as {member: {kind: {run, user, at, started, ended}}}"}}},
    [EV_OPENED] = {"step.opened", "The step can begin, and its items are now fixed.",
                   {{"items", "the list of for_each or try_each; absent without a list"}}},
    [EV_SKIPPED] = {"step.skipped", "The step does not run.",
                    {{"why", "the reason"},
                     {"blocked", "true if the steps that need this step are skipped, too"},
                     {"cause", "if (its `if` is false), empty (its list is empty), needs (a needed step blocks it), "
                               "error (its `if` or its list cannot be evaluated), or skip (by the operator)"}}},
    [EV_ASKED] = {"approval.asked", "The step waits for the operator's answer to a question.",
                  {{"question", "the text"},
                   {"accepts", "for a prompt: its choices, or the type and the limits of its value"},
                   {"subject", "for an approval: the text without the site and the loss"},
                   {"destroys", "for an approval: the data that the action destroys"},
                   {"losses", "this data as a list of {text, id, is_kept}, if a later step can restore a part of it"},
                   {"differs", "for an approval: how the step differs from the plan. --yes does not answer such a question"},
                   {"permanent", "true if this data cannot be restored"},
                   {"disk", "for an attestation: true if the operator attests that nothing needs the old data of the machine. "
                            "Otherwise the operator attests that the member cannot come back with its old state"},
                   {"attest", "the member that must be attested; absent for other questions"},
                   {"missing", "for an attestation without `disk`: the value of --attest that answers for all these members"},
                   {"discard", "the member whose data the operator must give up; absent for other questions"},
                   {"undiscarded", "with `discard`: all members that the step still needs, separated by commas"},
                   {"members", "all members that need the same kind of attestation before the step: {member: the facts that quorate knows about the member}"},
                   {"word", "the name of the site, which the operator must type to approve the action. "
                            "Present only if the action destroys data that cannot be restored"},
                   {"with", "for an approval: the values that the action will get"},
                   {"output", "the secret output of this finished step that a resumed run needs again, such as stdout"}}},
    [EV_ANSWERED] = {"approval.answered", "The question was answered, or could not be asked.",
                     {{"yes", "whether the answer was yes"},
                      {"how", "the source of a yes, such as terminal or --yes, or the reason for a no"},
                      {"attest", "as in approval.asked"},
                      {"discard", "as in approval.asked"},
                      {"value", "the answer to a prompt"},
                      {"output", "as in approval.asked"},
                      {"no", "present only if quorate asked whether an action has happened, and the answer was not yes. true: the operator answered no. "
                             "false: there was no clear answer"}}},
    [EV_BOUND] = {"runbook.bound", "The inputs of a runbook step are now fixed.",
                  {{"inputs", "the values after binding"}, {"vars", "the runbook's variables; absent if it has none"}}},
    [EV_STARTED] = {"step.started", "An attempt begins. The journal stores this event before the action begins.",
                    {{"title", "the title of the step, for people"},
                     {"note", "the step's `note`, if it is not empty"},
                     {"with", "the values that the action gets"},
                     {"restores", "the IDs of the losses (see approval.asked) that the action brings back if it succeeds"},
                     {"change", "the members that the step changes: {promotes, demotes, joins, stops, fences, on}"},
                     {"discards", "the members whose data the step gives up: {member: evidence}"},
                     {"receipt", "true if the command starts only after a step.receipt"},
                     {"before", "the result of the action's function `before`, which is later an argument of `done`"}}},
    [EV_ACTED] = {"step.acted", "The action or the wait is over, or its outcome is unknown.",
                  {{"outcome", "ok, failed or unknown"}, {"outputs", "the values that the action returned"}, {"message", "the reason, if the outcome is not ok"},
                   {"running", "true if a command with a receipt may still be running"}}},
    [EV_ENDED] = {"step.ended", "The attempt or the step is over, and its outcome was checked.",
                  {{"outcome", "ok, failed, unknown, skipped or refused"},
                   {"outputs", "final values"},
                   {"message", "the reason"},
                   {"retry", "true if another attempt follows"},
                   {"rescue", "true if the rescue steps follow"},
                   {"delay", "ms until the next attempt"},
                   {"stops_loop", "true if max_failures does not allow this refusal"},
                   {"again", "true if a resumed run begins the action again, because the action has not happened or can be repeated"},
                   {"cause", "refused: approval, precondition, rule, unmet (a precondition of the step itself), "
                             "or moved (the action destroys data and differs from the plan). "
                             "failed: prediction (the observed change breaks a rule), interrupted, "
                             "or unbegun (a rollback has found that the action did not happen). "
                             "skipped: if (the `if` of the step has become false), skip (by the operator), "
                             "or unplanned (the plan does not name the item)"},
                   {"timed_out", "true if the step is a wait whose timeout has expired"},
                   {"checks", "for a runbook step: the precondition or the postconditions that do not hold, as in run.ended"}}},
    [EV_LOG] = {"step.log", "The step printed a line.", {{"line", "the text"}}},
    [EV_NOTE] = {"note", "Information for the operator.",
                 {{"text", "the text"},
                  {"kind", "for a note about the whole run: attested, risk, warning, postcondition or unplanned"},
                  {"fix", "unplanned: the fixes for the item that was left out, as in run.ended"},
                  {"named", "after a step was planned during the run: further names, as in run.started"},
                  {"planned", "after a step was planned during the run: its lines, as in run.started"},
                  {"repeated", "the path of a finished step with `until` whose command runs again after a break"},
                  {"waived", "the path of a check that no longer holds, if the operator continues without it"},
                  {"member", "attested: the member that --attest has named"},
                  {"disk", "attested: as in approval.asked"},
                  {"rule", "risk: the rule that --accept-risk has named"},
                  {"id", "warning, postcondition: its ID"},
                  {"check", "warning, postcondition: its expression; absent if quorate could not evaluate it"},
                  {"message", "warning, postcondition: its message"}}},
    [EV_STOPPING] = {"run.stopping", "From now on, no step begins.",
                     {{"why", "the reason"}, {"cause", "'lock' if the lock on the engines or members was lost, "
                                                      "'precondition' if a resume or a step has found a false precondition, "
                                                      "'fault' if the fault of a repair has ended or changed"},
                      {"waivable", "what the operator gives up by continuing the run anyway: the path of a check, "
                                   "'preconditions' or 'fault'"},
                      {"may_be_own", "with the cause 'fault': true if a step of this run can have ended the fault"}}},
    [EV_RUN_ENDED] = {"run.ended", "The run is over.",
                      {{"outcome", "ok, failed, unknown, refused or undone"},
                       {"exit", "exit status"},
                       {"message", "one line"},
                       {"step", "if a step is the reason for the outcome: the path of the step instance"},
                       {"cause", "'precondition' or 'fault', as in run.stopping. A resume can continue after 'precondition'"},
                       {"failed_steps", "the text of the site's own steps that --retry would repeat: {path: text}"},
                       {"memory", "the last `memory` of state.observed, by cluster"},
                       {"checks", "if checks are the reason for the outcome: a list of {id, check, message, unknown, fix}. "
                                  "unknown: a fact was missing. fix: a list of {runbook, inputs, attest, advice}"}}},
    [EV_LOCK] = {"run.lock", "The lock was taken, lost, released or kept, or the run has no lock. The lock is on the engines, "
                             "or in the journal if the site has no engines. A run that promotes or fences also locks members.",
                 {{"what", "held, lost, released, minority (the operator approved a lock on fewer nodes than a majority), "
                           "none (the operator approved a run without a lock), or kept (the lock stays until the run is resumed)"},
                  {"fence", "fencing number, greater than the earlier numbers of this run"},
                  {"on", "nodes that have the lock"},
                  {"silent", "nodes that did not answer: {node: why}"},
                  {"how", "if the operator approved a minority or no lock: the source of the approval, terminal or --yes"},
                  {"text", "a description for people"}}},
    [EV_RESUMED] = {"run.resumed", "The run was continued, or its rollback began.",
                    {{"about", "as in run.started"},
                     {"attested", "all members that were attested so far"},
                     {"discarded", "all members whose data the operator has given up so far"},
                     {"claimed", "paths that the operator named with --done or --skip"},
                     {"retry", "true if failed steps are tried again"},
                     {"steps", "as in run.started; absent if no step has changed"},
                     {"uses", "likewise"},
                     {"approved", "what the operator has approved anew: {planned, steps, uses, feeds, named, targets}, as in "
                                  "run.started. ignored: a hash of the edits that the run does not use"},
                     {"waived", "the `waivable` of the last stop, if the operator has continued the run anyway"},
                     {"edited", "the paths of the opened steps that have changed"},
                     {"undo", "true if the run is rolled back"},
                     {"how", "the source of the approval of a rollback: terminal, --yes or --approve STEP"},
                     {"undo_choices", "for the steps that have begun and have not succeeded: whether their undo steps run, "
                                      "as {path: {run, how}}. An empty entry: the rollback pauses if the step has failed"},
                     {"restarted", "the paths of the steps that begin again, because their rescue has ended with `fail`"},
                     {"approvals", "the questions that were answered with yes before the run continued: {text: source}"}}},
    [EV_UNDO] = {"step.undo", "The undo steps of a step begin. The next step.ended of this step has the outcome of the undo steps.",
                 {{"title", "the title of the step, for people"}}},
    [EV_CLEANUP] = {"step.cleanup", "The always steps of a step begin. Without a path: those of the runbook.",
                    {{"outcome", "ok, failed, unknown or interrupted"}}},
    [EV_SETUP] = {"step.setup", "A resume or a rollback enters a step after its always steps. Its setup and always steps run "
                                "again, under the same paths.",
                  {{0}}},
    [EV_RECEIPT] = {"step.receipt", "A changing command of the attempt is about to start. Its machine keeps a receipt for it.",
                    {{"id", "the name of the receipt"},
                     {"node", "absent for this machine"},
                     {"host", "the host name, if the machine is the one on which quorate runs"},
                     {"user", "the owner of the folder, if the command uses sudo"},
                     {"folder", "the folder of the receipt. A command without a receipt lacks this field"},
                     {"output", "the folder for the output. Absent if the output is only streamed"},
                     {"boot", "the boot ID of the machine"}}},
    [EV_REMEMBERED] = {"step.remembered", "The action has called ctx.remember.", {{"value", "its argument"}}},
    [EV_VARS] = {"step.vars", "The variables of a step are now fixed.", {{"vars", "their values, with *** instead of secrets"}}},
    [EV_SOURCES] = {"run.sources", "The runbooks and scripts of the run, at its start and after an edit.",
                    {{"runbooks", "{name: path}"}, {"files", "those of the site: {path: SHA-256}"},
                     {"shipped", "those of quorate, likewise"},
                     {"contents", "{SHA-256: text}, if no earlier record has the text"}}},
};

static const char *const outcomes[] = {"", "ok", "failed", "unknown", "skipped", "refused", "undone"};

const char *outcome_name(enum outcome o) {
    return outcomes[o];
}

enum outcome outcome_of(const char *name) {
    for (size_t i = OUT_OK; name && i < sizeof outcomes / sizeof *outcomes; i++)
        if (!strcmp(outcomes[i], name))
            return (enum outcome)i;
    return OUT_NONE;
}

struct event *event_new(struct arena *a, enum event_type type, int64_t at, const char *path, int attempt, const struct val *data) {
    struct event *e = arena_new_of(a, struct event);
    *e = (struct event){.type = type, .at = at, .path = path, .attempt = attempt, .data = data ? data : val_map_new(a)};
    return e;
}

/* quorate never masks the fields in `ours`, because it needs these fields to read the run from the journal. So if one of these fields has the same text as a
 * secret, this text stays visible. */
static bool is_ours(const char *key) {
    static const char *const ours[] = {"run", "runbook", "digest", "library", "part", "outcome", "cause", "attest", "kind",
                                       "discard"};
    for (size_t i = 0; i < sizeof ours / sizeof *ours; i++)
        if (!strcmp(ours[i], key))
            return true;
    return false;
}

/* Paths need no masking, because path_item does not put secrets into them. */
const struct event *event_redacted(struct arena *a, const struct event *e) {
    if (!redact_any())
        return e;
    struct event *out = arena_new_of(a, struct event);
    struct val *data = val_map_new(a);
    *out = *e;
    for (size_t i = 0; i < val_len(e->data); i++) {
        const struct val_pair *p = &e->data->map.pairs[i];
        val_map_set_marked(a, data, p->key, p->mark, is_ours(p->key) && p->val->kind == VAL_STRING ? p->val : redacted(a, p->val));
    }
    out->data = data;
    return out;
}

/* If the flag `masked` of an event is true, each *** in these fields is a masked secret. */
static const char *const values[] = {"inputs", "vars", "items", "with", "before", "outputs", NULL};

bool is_recorded_as(const struct val *now, const struct val *was) {
    struct arena *a = arena_new();
    struct buf text = BUF_INIT, old = BUF_INIT;
    json_print(now ? redacted(a, now) : val_null(), JSON_COMPACT, &text); /* json_print masks values that are flagged as secret */
    json_print(was, JSON_COMPACT, &old);
    const bool same = text.len == old.len && !memcmp(text.data, old.data, old.len);
    buf_done(&text);
    buf_done(&old);
    arena_free(a);
    return same;
}

void event_print(const struct event *event, struct buf *out) {
    struct arena *a = arena_new();
    const struct event *e = event_redacted(a, event);
    struct val *v = val_map_new(a);
    val_map_set(a, v, "type", val_str(a, event_infos[e->type].name));
    val_map_set(a, v, "format", val_str(a, EVENT_FORMAT));
    val_map_set(a, v, "at", val_int(a, e->at));
    if (e->path)
        val_map_set(a, v, "path", val_str(a, e->path));
    if (e->attempt)
        val_map_set(a, v, "attempt", val_int(a, e->attempt));
    val_map_set_all(a, v, e->data);
    bool masked = false;
    for (const char *const *name = values; *name && !masked; name++) {
        const struct val *value = val_get(event->data, *name);
        masked = value && (val_has_secret(value) || val_get(e->data, *name) != value);
    }
    if (masked)
        val_map_set(a, v, "masked", val_bool(a, true));
    if (val_texts(a, e->data))
        val_map_set(a, v, "texts", val_texts(a, e->data));
    const struct val *bytes = e->type == EV_LOG ? NULL : val_bytes(a, v); /* a resumed run reads no lines of the log */
    if (bytes)
        val_map_set(a, v, "bytes", bytes);
    json_print(v, JSON_COMPACT, out);
    arena_free(a);
}

bool event_parse(struct arena *a, const char *json, size_t len, struct event **ret, struct err *err) {
    const struct val *v;
    if (!json_parse(a, "journal record", json, len, &v, err))
        return false;
    const char *name = val_get_str(v, "type", ""), *format = val_get_str(v, "format", "");
    if (strncmp(format, "1.", 2)) {
        struct diag *d =
            err_add(err, mark_none(), "record-format", "a journal record has the format '%s', but quorate reads only 1.x", format);
        diag_hint(err, d, "use the version of quorate that wrote the record");
        return false;
    }
    v = val_with_bytes(a, v, val_get(v, "bytes"));
    for (int t = 0; t < EV_COUNT; t++) {
        if (strcmp(event_infos[t].name, name))
            continue;
        static const char *const own[] = {"type", "format", "at", "path", "attempt", "masked", "texts", "bytes"};
        struct val *data = val_map_new(a);
        for (size_t i = 0; i < val_len(v); i++) {
            const struct val_pair *p = &v->map.pairs[i];
            bool ours = false;
            for (size_t k = 0; k < sizeof own / sizeof *own; k++)
                ours |= !strcmp(p->key, own[k]);
            if (!ours)
                val_map_set(a, data, p->key, p->val);
        }
        *ret = event_new(a, (enum event_type)t, val_get_int(v, "at", 0), val_get_str(v, "path", NULL), (int)val_get_int(v, "attempt", 0),
                         val_with_texts(a, data, val_get(v, "texts")));
        (*ret)->masked = val_get_bool(v, "masked", false);
        /* Format 1.0 has no field `masked`, so each *** in a value counts as a masked secret. */
        for (const char *const *value = values; *value && !strcmp(format, "1.0"); value++)
            (*ret)->masked |= is_masked(val_get(data, *value));
        if (strtol(format + 2, NULL, 10) < 3)
            (*ret)->data = old_record_fields(a, *ret);
        return true;
    }
    err_add(err, mark_none(), "record-type", "a journal record has the unknown type '%s'", name);
    return false;
}

const struct val *event_given_inputs(struct arena *a, const struct val *started) {
    const struct val *inputs = val_get(started, "inputs"), *names = val_get(val_get(started, "about"), "given");
    struct val *given = val_map_new(a);
    for (size_t i = 0; val_is(inputs, VAL_MAP) && i < val_len(inputs); i++) {
        const struct val_pair *in = &inputs->map.pairs[i];
        bool is_given = !names;
        for (size_t k = 0; val_is(names, VAL_LIST) && k < val_len(names); k++)
            is_given |= val_equal(val_at(names, k), val_str(a, in->key));
        if (is_given)
            val_map_set(a, given, in->key, in->val);
    }
    return given;
}
