#include "session/checks/addresses.h"

#include "lock/shell_wire.h"
#include "value/json.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { timeout_ms = 30000, most_output = 4 << 20, ip_bytes = 16, ip_bits = 128, v4_offset = 12 };

/* Prints lines "KIND ADDRESS[/BITS]". $1 is the host name of this node, $2 that of its peer. Either can be empty.
 * `ip -o addr` has the address in its fourth field. getent exits with 2 for an unknown name (getent(1)). */
static const char script[] =
    "PATH=$PATH:/usr/sbin:/sbin\n"
    "if all=$(ip -o addr); then printf '%s\\n' \"$all\" | while read -r _ _ _ one _; do echo \"has $one\"; done\n"
    "else for one in $(hostname -I); do echo \"has $one\"; done; fi\n"
    "for kind in self peer; do\n"
    "  if [ -n \"$1\" ]; then\n"
    "    all=$(getent ahosts -- \"$1\"); [ $? != 2 ] || echo \"$kind none\"\n"
    "    printf '%s\\n' \"$all\" | while read -r one _; do echo \"$kind $one\"; done\n"
    "  fi; shift\n"
    "done";

struct ip {
    unsigned char bytes[ip_bytes]; /* IPv4 is mapped to IPv6 (RFC 4291, 2.5.5.2) */
    long prefix;                   /* bits */
    char text[INET6_ADDRSTRLEN];
};

struct ips {
    struct ip *list;
    size_t n, cap;
    bool is_unknown_name;
};

struct survey;

struct machine {
    struct survey *survey;
    const struct site_node *node;
    const char *host;            /* `address` without port and brackets */
    struct machine *peer;        /* this machine also resolves the name of `peer`; or NULL */
    struct ips has, by_self, by_peer;
    const char *failure, *advertised;
    bool has_shell;
};

struct survey {
    struct arena *arena;
    struct map *owners; /* address → the first struct machine that has it */
    struct map *shared; /* the addresses that different machines have, such as that of a bridge for containers */
    size_t pending;
};

/* ---- addresses ---- */

static bool parse_ip(const char *text, struct ip *ret) {
    const size_t len = strcspn(text, "/%");
    const char *slash = strchr(text, '/');
    *ret = (struct ip){.bytes = {[v4_offset - 2] = 0xff, 0xff}, .prefix = ip_bits};
    if (len >= sizeof ret->text)
        return false;
    memcpy(ret->text, text, len);
    const int family = strchr(ret->text, ':') ? AF_INET6 : AF_INET, offset = family == AF_INET ? v4_offset : 0;
    if (slash)
        ret->prefix = (unsigned char)strtol(slash + 1, NULL, 10) + offset * 8;
    return inet_pton(family, ret->text, ret->bytes + offset) == 1 &&
           inet_ntop(family, ret->bytes + offset, ret->text, sizeof ret->text);
}

static long common_bits(const struct ip *x, const struct ip *y) {
    long n = 0;
    while (n < ip_bits && !((x->bytes[n / 8] ^ y->bytes[n / 8]) & (0x80 >> n % 8)))
        n++;
    return n;
}

static bool is_loopback(const struct ip *ip) {
    return !strncmp(ip->text, "127.", 4) || !strcmp(ip->text, "::1");
}

static bool is_link_local(const struct ip *ip) {
    return !strncmp(ip->text, "fe80:", 5);
}

static const char *host_of(struct arena *a, const char *address) {
    const char *colon = strchr(address, ':');
    if (*address == '[')
        return arena_strndup(a, address + 1, strcspn(address + 1, "]"));
    return colon && !strchr(colon + 1, ':') ? arena_strndup(a, address, (size_t)(colon - address)) : address;
}

/* ---- asking the nodes ---- */

static void read_line(struct machine *m, const char *line) {
    char kind[8], word[64];
    struct ip ip;
    struct ips *to = NULL;
    if (sscanf(line, "%7s %63s", kind, word) != 2)
        return;
    if (!strcmp(kind, "has"))
        to = &m->has;
    else if (!strcmp(kind, "self"))
        to = &m->by_self;
    else if (!strcmp(kind, "peer") && m->peer)
        to = &m->peer->by_peer;
    if (to && !strcmp(word, "none"))
        to->is_unknown_name = true;
    else if (to && parse_ip(word, &ip) && (!is_link_local(&ip) || !strcmp(ip.text, m->host)))
        *arena_push(m->survey->arena, to->list, to->n, to->cap) = ip;
}

static void on_output(void *ud, const struct shell_result *r) {
    struct machine *m = ud;
    struct arena *a = m->survey->arena;
    m->survey->pending--;
    if (r->process.error || r->process.timed_out || r->is_broken)
        m->failure = arena_strdup(a, shell_wire_failure(a, r));
    char *rest = arena_strdup(a, r->process.out.len && !m->failure ? r->process.out.data : "");
    while (rest)
        read_line(m, strsep(&rest, "\n"));
}

static void on_info(void *ud, const struct http_result *r) {
    struct machine *m = ud;
    struct arena *a = m->survey->arena;
    const struct val *info;
    m->survey->pending--;
    if (r->status == 200 && json_parse(a, "the engine's answer", r->body, r->len, &info, err_new(a)))
        m->advertised = engine_advertised_address(info);
}

static const char *name_to_resolve(const struct machine *m) {
    struct ip ip;
    return m && !parse_ip(m->host, &ip) ? m->host : "";
}

static void ask(struct app *c, struct machine *m) {
    const char *const argv[] = {"sh", "-c", script, "sh", name_to_resolve(m), name_to_resolve(m->peer), NULL};
    const struct process_spec process = {.argv = argv, .timeout_ms = timeout_ms, .max_output = most_output, .ud = m};
    m->survey->pending += (size_t)m->has_shell + (*m->node->engines != NULL);
    if (m->has_shell)
        shell_start(c->task_world.shells, &(struct shell_spec){.node = m->node->name, .process = process, .done = on_output});
    if (*m->node->engines)
        engines_call(c->engines, &(struct engine_call){.node = m->node->name, .method = "GET", .path = "/info", .done = on_info,
                                                       .timeout_ms = timeout_ms, .ud = m});
}

/* ---- the verdict ---- */

/* Several nodes can be servers on one machine. */
static bool is_same_machine(const struct machine *x, const struct machine *y) {
    size_t i = 0;
    while (x->has.n == y->has.n && i < x->has.n && !strcmp(x->has.list[i].text, y->has.list[i].text))
        i++;
    return i == x->has.n && i == y->has.n;
}

static void note_owner(struct survey *s, struct machine *m) {
    for (size_t i = 0; i < m->has.n; i++) {
        const struct machine *first = map_get(s->owners, m->has.list[i].text);
        if (!first)
            map_put(s->owners, m->has.list[i].text, m);
        else if (first != m && !is_same_machine(first, m))
            map_put(s->shared, m->has.list[i].text, m);
    }
}

static struct address_check judge_ip(const struct machine *m, const struct ip *ip) {
    const struct survey *s = m->survey;
    const struct machine *owner = map_get(s->owners, ip->text);
    const struct ip *nearest = NULL;
    bool is_own = false, is_neighbour = false;
    for (size_t i = 0; i < m->has.n; i++) {
        const struct ip *own = &m->has.list[i];
        const long bits = common_bits(own, ip);
        is_own |= bits == ip_bits;
        is_neighbour |= bits >= own->prefix;
        if (!is_loopback(own) && !map_get(s->shared, own->text) && (!nearest || bits > common_bits(nearest, ip)))
            nearest = own;
    }
    struct address_check r = {.verdict = ADDRESS_WRONG, .instead = nearest ? nearest->text : NULL};
    if (is_loopback(ip) && map_get(s->shared, "127.0.0.1")) {
        r.why = "a loopback address leads each machine to itself";
    } else if (is_own && map_get(s->shared, ip->text)) {
        r.verdict = ADDRESS_UNPROVEN;
        r.why = arena_printf(s->arena, "another machine of the site also has %s", ip->text);
    } else if (is_own || is_loopback(ip)) {
        r.verdict = ADDRESS_OWN;
    } else if (owner) {
        r.why = arena_printf(s->arena, "%s belongs to %s", ip->text, owner->node->name);
    } else {
        r.verdict = is_neighbour ? ADDRESS_WRONG : ADDRESS_UNPROVEN; /* packets to a neighbour pass no router, and so no NAT */
        r.why = arena_printf(s->arena, "no interface of %s has %s", m->node->name, ip->text);
    }
    return r;
}

/* The peer's answer counts, because Debian resolves a machine's own name to 127.0.1.1 (Debian Reference, 5.1.1). */
static struct address_check judge_interfaces(const struct machine *m) {
    struct ip ip;
    if (parse_ip(m->host, &ip))
        return judge_ip(m, &ip);
    const struct ips *found = m->by_peer.n ? &m->by_peer : &m->by_self;
    if (m->by_self.is_unknown_name && m->by_peer.is_unknown_name)
        return (struct address_check){.verdict = ADDRESS_WRONG, .why = "the nodes cannot resolve this name"};
    if (!found->n || (!m->by_peer.n && m->peer))
        return (struct address_check){.verdict = ADDRESS_UNPROVEN, .why = "quorate could not resolve this name on another node"};
    struct address_check worst = {.verdict = ADDRESS_OWN};
    for (size_t i = 0; i < found->n && worst.verdict != ADDRESS_WRONG; i++) {
        const struct address_check one = judge_ip(m, &found->list[i]);
        if (one.verdict != ADDRESS_OWN)
            worst = one;
    }
    return worst;
}

static struct address_check judge(const struct machine *m) {
    struct address_check r = {.verdict = ADDRESS_UNASKED, .why = "the node has no 'ssh'"};
    if (m->has.n)
        r = judge_interfaces(m);
    else if (m->advertised)
        r = (struct address_check){ADDRESS_UNPROVEN, arena_printf(m->survey->arena, "its engine advertises %s", m->advertised),
                                   m->advertised};
    else if (m->failure)
        r = (struct address_check){.verdict = ADDRESS_SILENT, .why = m->failure};
    else if (m->has_shell)
        r = (struct address_check){.verdict = ADDRESS_UNPROVEN, .why = "neither 'ip addr' nor 'hostname -I' works there"};
    /* The other engines use the advertised address with TLS, so the cluster has a fault if it leads elsewhere. */
    if (r.verdict == ADDRESS_UNPROVEN && m->advertised && !strcmp(m->advertised, m->host))
        r.verdict = ADDRESS_OWN;
    return r;
}

const struct address_check *addresses_check(struct app *c) {
    struct arena *a = c->arena;
    const size_t n = c->site->nnodes;
    struct survey *s = arena_new_of(a, struct survey);
    struct machine *all = arena_array(a, struct machine, n + 1), *first = NULL, *last = NULL;
    struct address_check *results = arena_array(a, struct address_check, n + 1);
    *s = (struct survey){.arena = a, .owners = map_new(a), .shared = map_new(a)};
    for (size_t i = 0; i < n; i++) {
        const struct site_node *node = &c->site->nodes[i];
        if (!node->address)
            continue;
        all[i] = (struct machine){.survey = s, .node = node, .host = host_of(a, node->address), .peer = last,
                                  .has_shell = shells_kind(c->task_world.shells, node->name) == SHELL_SSH};
        last = all[i].has_shell ? &all[i] : last;
        first = first ? first : last;
    }
    if (first != last)
        first->peer = last;
    for (size_t i = 0; i < n; i++)
        if (all[i].node)
            ask(c, &all[i]);
    while (s->pending && loop_once(c->loop)) {
    }
    for (size_t i = 0; i < n; i++)
        note_owner(s, &all[i]);
    for (size_t i = 0; i < n; i++)
        if (all[i].node)
            results[i] = judge(&all[i]);
    return results;
}
