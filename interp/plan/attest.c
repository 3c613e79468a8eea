#include "plan/attest.h"

#include "runbook/site/clusters.h"

#include <arpa/inet.h>
#include <string.h>
#include <strings.h>

const char attest_untried_mark[] = ":untried";

void attest_each_member(const struct def *family, const struct val *part, void (*fn)(void *ud, const struct member_names *m),
                        void *ud) {
    static const char *const defaults[] = {"managers", "nodes", "gone"};
    const struct val *declared = family ? val_get(family->decl, "members") : NULL;
    for (size_t i = 0; i < (declared ? val_len(declared) : sizeof defaults / sizeof *defaults); i++) {
        const char *key = declared ? val_cstr(val_at(declared, i)) : defaults[i];
        const struct val *records = key ? val_get(part, key) : NULL;
        for (size_t k = 0; val_is(records, VAL_MAP) && k < val_len(records); k++) {
            const struct val_pair *p = &records->map.pairs[k];
            const char *host = val_get_str(p->val, "host", NULL);
            const bool is_own_host = host && !val_get_bool(p->val, "shared_host", false);
            const char *alias = val_get_str(p->val, "alias", NULL), *label = alias ? alias : p->key;
            fn(ud, &(struct member_names){.id = p->key, .label = val_get_str(p->val, "name", is_own_host ? host : label),
                                          .alias = alias, .host = host, .address = val_get_str(p->val, "addr", NULL)});
        }
    }
}

bool attest_untried(const struct site *s, const char *member) {
    if (!s || s->is_world)
        return false;
    const struct site_node *n = site_node(s, member);
    return !n || (s->src && !n->engines[0] && !n->is_tried); /* without a site file, the only node has no URL. quorate then tries the engine that the docker client would use */
}

const char *attest_untried_text(struct arena *a, const struct site *s, const char *members) {
    const bool several = strchr(members, ',') != NULL;
    if (!site_has_engines(s))
        return arena_printf(a, "quorate never tried to reach %s: no probe has used ssh or HTTP for %s", members,
                            several ? "these machines" : "this machine");
    return arena_printf(a, "quorate never tried to reach %s: %s the engine%s of %s", members,
                        s->src ? arena_printf(a, "%s does not name", s->src->name) : "no site file names", several ? "s" : "",
                        several ? "these machines" : "this machine");
}

const char *attest_untried_remedy(const struct site *s) {
    return site_has_engines(s) ? "add the engine to the site file" : "let a probe connect to the machine";
}

static bool has_primary(const struct site_cluster *c) {
    return !strcmp(val_get_str(c->description, "kind", ""), "primary") && !c->is_solo;
}

bool attest_allows_return(const struct runbook *rb) {
    bool has_cluster = false;
    for (const struct part *p = rb->parts; p < rb->parts + rb->nparts; p++) {
        if (p->cluster ? !has_primary(p->cluster) : !p->reading)
            return false;
        has_cluster |= p->cluster != NULL;
    }
    return has_cluster;
}

bool attest_site_allows_return(const struct site *s, const struct val *members) {
    for (size_t i = 0; i < val_len(members); i++)
        for (const struct site_cluster *c = s->clusters; c < s->clusters + s->nclusters; c++)
            if (!has_primary(c) && names_has(c->members, members->map.pairs[i].key))
                return false;
    return !site_has_engines(s);
}

const char *attest_promise(struct arena *a, const char *names, bool allows_return) {
    const bool are_several = strpbrk(names, ", ") != NULL;
    if (!allows_return)
        return arena_printf(a, "%s cannot come back with %s old state", names, are_several ? "their" : "its");
    return arena_printf(a, are_several ? "%s are off, and you will keep clients from them until they have rejoined"
                                       : "%s is off, and you will keep clients from it until it has rejoined", names);
}

static const struct val *text_of(const struct val *reason) {
    return val_get(reason, "why") ? val_get(reason, "why") : reason;
}

const struct val *attest_reasons(struct arena *a, const struct val *members) {
    struct val *texts = val_map_new(a);
    for (size_t i = 0; i < val_len(members); i++)
        val_map_set(a, texts, members->map.pairs[i].key, text_of(members->map.pairs[i].val));
    return texts;
}

const char *attest_text(struct arena *a, const struct site *s, const char *member, const struct val *why) {
    const struct site_node *n = s ? site_node(s, member) : NULL;
    struct buf text = BUF_INIT, all = BUF_INIT;
    val_show(why ? text_of(why) : val_null(), &text, 0);
    const bool address =
        n && n->address && strcmp(n->address, member) != 0 && !attest_same_name(val_get_str(why, "address", ""), n->address);
    buf_printf(&all, "%s%s%s%s: %s", member, address ? " (" : "", address ? n->address : "", address ? ")" : "", text.data);
    if (n && n->unreached && !val_get_bool(why, "has_error", false))
        buf_printf(&all, "%s quorate tried %s", all.data[all.len - 1] == '.' ? "" : ".", n->unreached);
    const char *ret = arena_strdup(a, all.data);
    buf_done(&text);
    buf_done(&all);
    return ret;
}

const struct val *attest_texts(struct arena *a, const struct site *s, const struct val *members) {
    struct val *texts = val_map_new(a);
    for (size_t i = 0; i < val_len(members); i++)
        val_map_set(a, texts, members->map.pairs[i].key,
                    val_str(a, attest_text(a, s, members->map.pairs[i].key, members->map.pairs[i].val)));
    return texts;
}

const struct val *attest_val(struct arena *a, const struct site *s, const struct val *members) {
    struct val *list = val_list_new(a);
    for (size_t i = 0; i < val_len(members); i++) {
        const struct val_pair *p = &members->map.pairs[i];
        const struct site_node *n = s ? site_node(s, p->key) : NULL;
        struct val *m = val_map_new(a), *engines = val_list_new(a);
        val_map_set(a, m, "member", val_str(a, p->key));
        val_map_set(a, m, "why", text_of(p->val));
        if (n && n->address)
            val_map_set(a, m, "address", val_str(a, n->address));
        for (const char *const *url = n ? (const char *const *)n->engines : NULL; url && *url; url++)
            val_list_add(a, engines, val_str(a, *url));
        val_map_set(a, m, "engines", engines);
        if (n && n->unreached)
            val_map_set(a, m, "tried", val_str(a, n->unreached));
        val_map_set(a, m, "untried", val_bool(a, attest_untried(s, p->key)));
        val_list_add(a, list, m);
    }
    return list;
}

const char *attest_names(struct arena *a, const struct site *s, const struct val *members) {
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < val_len(members); i++) {
        const char *name = members->map.pairs[i].key;
        buf_adds(&b, b.len ? "," : "");
        buf_add_visible(&b, name, strlen(name)); /* the name can contain any character, because it can come from the cluster */
        buf_adds(&b, attest_untried(s, name) ? attest_untried_mark : "");
    }
    const char *names = arena_strdup(a, b.data);
    buf_done(&b);
    return names;
}

const char *attest_unmarked(struct arena *a, const char *word) {
    const size_t len = strlen(word), mark = strlen(attest_untried_mark);
    return len > mark && !strcmp(word + len - mark, attest_untried_mark) ? arena_strndup(a, word, len - mark) : word;
}

const struct val *attest_spell_fix(struct arena *a, const struct site *s, const struct val *fix) {
    const struct val *members = val_get(fix, "attest");
    const char *untried = NULL;
    struct val *names = val_list_new(a);
    for (size_t i = 0; i < val_len(members); i++) {
        const char *name = val_cstr(val_at(members, i));
        const bool needs_mark = attest_untried(s, name) && !strstr(name, attest_untried_mark);
        val_list_add(a, names, val_printf(a, "%s%s", name, needs_mark ? attest_untried_mark : ""));
        if (needs_mark)
            untried = untried ? arena_printf(a, "%s, %s", untried, name) : name;
    }
    if (!untried)
        return fix;
    const struct val *advice = val_printf(a, "%s. %s", attest_untried_text(a, s, untried), val_get_str(fix, "advice", "Next"));
    return val_map_with(a, val_map_with(a, fix, "attest", names), "advice", advice);
}

bool attest_same_name(const char *x, const char *y) {
    struct in6_addr one, other;
    if (inet_pton(AF_INET6, x, &one) == 1 && inet_pton(AF_INET6, y, &other) == 1)
        return !memcmp(&one, &other, sizeof one);
    return !strcasecmp(x, y);
}

bool attest_is_used(const struct val *with, const char *member) {
    const char *node = val_is(with, VAL_MAP) ? val_cstr(val_get(with, "node")) : NULL;
    return node && !strcmp(node, member);
}
