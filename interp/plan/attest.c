#include "plan/attest.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>
#include <strings.h>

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

const char *attest_second_question(struct arena *a, const struct site *s, const char *member) {
    if (!attest_untried(s, member))
        return NULL;
    return arena_printf(a, "%s. It is better to stop here, %s, and plan again. "
                           "Is it still certain that %s cannot come back with its old state?",
                        attest_untried_text(a, s, member), attest_untried_remedy(s), member);
}

static bool in_word(char c) {
    return isalnum((unsigned char)c) || c == '-' || c == '_';
}

/* Whether the text contains the address outside of URLs. */
static bool names_address(const char *text, const char *address) {
    const size_t n = strlen(address);
    for (const char *at = text; n && (at = strstr(at, address)); at++) {
        const char before = at == text ? ' ' : at[-1], after = at[n], next = after ? at[n + 1] : 0;
        const bool begins = !in_word(before) && !strchr(".:/@", before) && !(before == '[' && at > text + 1 && strchr("/@", at[-2]));
        if (begins && !in_word(after) && !((after == '.' || after == ':') && in_word(next) && strchr(address, after)))
            return true;
    }
    return false;
}

static bool names_engine(const char *text, const struct site_node *n) {
    for (const char *const *url = (const char *const *)n->engines; *url; url++)
        if (strstr(text, *url))
            return true;
    return false;
}

const char *attest_text(struct arena *a, const struct site *s, const char *member, const struct val *why) {
    const struct site_node *n = s ? site_node(s, member) : NULL;
    struct buf text = BUF_INIT, all = BUF_INIT;
    val_show(why ? why : val_null(), &text, 0);
    const bool address = n && n->address && strcmp(n->address, member) != 0 && !names_address(text.data, n->address);
    buf_printf(&all, "%s%s%s%s: %s", member, address ? " (" : "", address ? n->address : "", address ? ")" : "", text.data);
    if (n && n->unreached && !names_engine(text.data, n))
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
        val_map_set(a, m, "why", p->val);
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
        for (int times = attest_untried(s, name) ? 2 : 1; times; times--) {
            buf_adds(&b, b.len ? "," : "");
            buf_add_visible(&b, name, strlen(name)); /* the name can contain any character, because it can come from the cluster */
        }
    }
    const char *names = arena_strdup(a, b.data);
    buf_done(&b);
    return names;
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
