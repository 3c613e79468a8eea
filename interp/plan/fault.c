#include "plan/fault.h"

#include "runbook/site/clusters.h"

#include <string.h>

/* A run does not observe all parts that a diagnosis has. So each comparison uses only the parts of the fault. */
static struct findings look_at(struct arena *a, struct loader *ld, const struct val *fault, const struct val *values) {
    return findings_in(a, ld, val_get(fault, "parts"), values);
}

static bool has_inputs(const struct val *repairs) {
    for (size_t i = 0; i < val_len(repairs); i++)
        if (val_get(val_at(repairs, i), "inputs"))
            return true;
    return false;
}

/* Returns the first value of each input. The inputs name the members of the fault. */
static const struct val *list_subjects(struct arena *a, const struct val *repairs) {
    struct val *all = val_map_new(a);
    for (size_t i = val_len(repairs); i-- > 0;)
        val_map_set_all(a, all, val_get(val_at(repairs, i), "inputs"));
    return all;
}

/* Returns the finding that is this fault, or NULL. *ret_is_same: it has the same code and members. Its list of repairs can differ
 * between releases. */
static const struct finding *find_match(struct arena *a, const struct findings *found, const struct val *fault,
                                        bool *ret_is_same) {
    const struct val *repairs = val_get(fault, "repairs");
    const struct finding *similar = NULL;
    *ret_is_same = false;
    for (const struct finding *f = found->list; f < found->list + found->n; f++) {
        if (!f->fault || strcmp(f->layer, val_get_str(fault, "layer", "")) != 0)
            continue;
        const bool has_code = !strcmp(f->code, val_get_str(fault, "finding", ""));
        const bool has_text = has_code && !strcmp(f->what, val_get_str(fault, "what", ""));
        /* Inputs name the member. Without them, two findings can name one runbook for different reasons. */
        const bool has_subjects = has_inputs(repairs) && val_equal(list_subjects(a, repairs), list_subjects(a, f->repairs));
        if (has_text || (has_code && has_subjects) ||
            (repairs && val_equal(repairs, f->repairs) && (has_code || has_inputs(repairs)))) {
            *ret_is_same = true;
            return f;
        }
        if (has_code && !similar && repairs && !has_inputs(repairs))
            similar = f;
    }
    return similar;
}

static const struct site_cluster *cluster_of(const struct loader *ld, const struct val *fault, const struct val *values) {
    const char *layer = val_get_str(fault, "layer", "");
    return val_is(val_get(values, layer), VAL_MAP) ? site_cluster(ld->site, layer) : NULL;
}

const struct val *fault_in(struct arena *a, struct loader *ld, const struct val *fault, const struct val *values) {
    const struct findings found = look_at(a, ld, fault, values);
    bool is_same;
    const struct finding *f = find_match(a, &found, fault, &is_same);
    const struct site_cluster *cluster = cluster_of(ld, fault, values);
    if (!f)
        return NULL;
    fault = val_map_with(a, fault, "repairs", f->repairs);
    const struct val *members = cluster ? cluster_call(cluster, "situation", val_get(values, cluster->name), NULL, a, err_new(a))
                                        : NULL;
    return members ? val_map_with(a, fault, "members", members) : fault;
}

const struct val *fault_describe(struct arena *a, struct loader *ld, const struct finding *f, const struct val *values,
                                 const struct val *probes) {
    const struct val *needs = val_get(f->def->decl, "needs");
    struct val *fault = val_map_new(a), *parts = val_map_new(a);
    for (size_t i = 0; i < val_len(needs); i++)
        val_map_set_text(a, parts, val_cstr(val_at(needs, i)), val_get_str(probes, val_cstr(val_at(needs, i)), ""));
    val_map_set_text(a, fault, "layer", f->layer);
    val_map_set_text(a, fault, "finding", f->code);
    val_map_set_text(a, fault, "what", f->what);
    val_map_set(a, fault, "parts", parts);
    return fault_in(a, ld, fault, values);
}

static bool lacks_part(const struct val *fault, const struct val *values) {
    const struct val *parts = val_get(fault, "parts");
    for (size_t i = 0; i < val_len(parts); i++) {
        const struct val *v = val_get(values, parts->map.pairs[i].key);
        if (!v || val_unobserved_why(v))
            return true;
    }
    return false;
}

/* A capability that does not hold is a finding only while no other finding explains it. */
static bool is_false_capability(const struct findings *found, const char *code) {
    for (const struct condition *c = found->conditions; c < found->conditions + found->nconditions; c++)
        if (!strcmp(c->def->name, code))
            return !c->holds && !c->unneeded;
    return false;
}

const struct val *fault_expect_stops(struct arena *a, const struct val *fault, const struct val *explained) {
    const struct val *members = val_get(fault, "members");
    return members ? val_map_with(a, fault, "members", val_map_with(a, members, "stopping", explained)) : fault;
}

struct fault_verdict fault_compare(struct arena *a, struct loader *ld, const struct val *fault, const struct val *values) {
    const char *what = val_get_str(fault, "what", ""), *code = val_get_str(fault, "finding", "");
    const struct fault_verdict unobserved = {.change = FAULT_UNOBSERVED,
                                             .text = arena_printf(a, "quorate cannot confirm the fault \"%s\"", what)};
    if (lacks_part(fault, values))
        return unobserved;
    const struct findings found = look_at(a, ld, fault, values);
    const struct site_cluster *cluster = val_get(fault, "members") ? cluster_of(ld, fault, values) : NULL;
    const struct val *members = cluster ? cluster_call(cluster, "changes_since", val_get(values, cluster->name),
                                                       val_get(fault, "members"), a, err_new(a)) : NULL;
    const char *change = val_get_str(members, "writes", val_get_str(members, "start", val_get_str(members, "other", NULL)));
    struct fault_verdict v = {.has_start = val_get(members, "start"), .has_writes = val_get(members, "writes")};
    const bool lacks_member = val_get_bool(members, "is_incomplete", false);
    if (!change && val_get(members, "has_own_stop")) /* a fault looks different after such a stop */
        return v;
    bool is_same;
    const struct finding *f = find_match(a, &found, fault, &is_same);
    const bool is_unseen = lacks_member || val_get(found.failed, code);
    if (!f && !is_false_capability(&found, code) && !is_unseen) {
        v.change = FAULT_ENDED;
        v.text = arena_printf(a, "quorate no longer finds the fault \"%s\"", what);
    } else if (!change && is_unseen) {
        v = unobserved;
    } else if (change || !is_same) {
        v.change = FAULT_CHANGED;
        v.text = arena_printf(a, "the fault \"%s\" has changed: %s", what, change ? change : "it needs another repair now");
    }
    return v;
}

const char *fault_revival(struct arena *a, struct loader *ld, const char *part, const struct val *then, const struct val *now,
                          const struct val *explained) {
    const struct val *was = val_get(then, part), *is = val_get(now, part);
    const struct site_cluster *cluster = site_cluster(ld->site, part);
    if (val_unobserved_why(was) || val_unobserved_why(is) || (!cluster && !library_is_family(ld->lib, part)))
        return NULL;
    const struct val *situation = cluster ? cluster_call(cluster, "situation", was, NULL, a, err_new(a)) : NULL;
    const struct val *changes = situation ? cluster_call(cluster, "changes_since", is,
                                                         val_map_with(a, situation, "explained", explained), a,
                                                         err_new(a)) : NULL;
    const char *change = val_get_str(changes, "writes", val_get_str(changes, "start", NULL));
    if (!change && (val_len(explained) || val_get_bool(changes, "is_incomplete", false)))
        return NULL;
    const struct val *only = val_map_with(a, NULL, part, val_null());
    const struct findings before = findings_in(a, ld, only, then), after = findings_in(a, ld, only, now);
    const struct finding *outage = findings_outage(&before);
    const bool is_known = !val_len(after.failed) && (cluster || !val_len(after.unchecked)); /* the roles decide for a cluster */
    if (outage && !findings_outage(&after) && is_known)
        return arena_printf(a, "quorate no longer finds the fault \"%s\"", outage->what);
    return change ? arena_printf(a, "%s has changed during the break: %s", part, change) : NULL;
}
