/* etcd_net.h: sends requests to an etcd cluster through its JSON gateway. If a member does not answer, the request goes to the next member. Each request blocks
 * the calling thread. Each struct etcd_net has its own event loop, so any thread may use the struct. But only one thread at a time may use it.
 *
 * An answer can get lost. So quorate may send the same request several times, and to different members. Each request that writes keys is a transaction that
 * can only succeed once. If the conditions of the transaction are false, its `failure` branch shows whether an earlier attempt has succeeded. */
#ifndef STORE_ETCD_NET_H
#define STORE_ETCD_NET_H

#include "base/arena.h"
#include "value/tls.h"

struct etcd_spec {
    const char *const *members; /* "HOST:PORT" texts, ended by NULL */
    struct tls tls;
    const char *username, *password; /* may be NULL */
    int64_t first_ms;    /* timeout for each member in the first round. Use a short timeout, so that quorate soon asks the next member */
    /* timeout for each member in later rounds. Use more than etcd's own timeout, so that etcd can report why a request failed. etcd's default is 7 s
     * (ReqTimeout in server/config/config.go, 3.5) */
    int64_t request_ms;
    int64_t patience_ms; /* etcd_ask asks all members in rounds. After this time, it starts no new round. etcd_ask always completes the first round. If all
                          * logins of the first round time out, a second round always follows */
};

enum etcd_end {
    ETCD_OK,
    ETCD_REFUSED, /* a member refused the request, or libcurl cannot be loaded. Asking other members would not help */
    ETCD_LARGE,   /* the request or the answer is too large */
    ETCD_NOBODY,  /* all members timed out, were unreachable or had no quorum. etcd may have carried out the request, or may still do so */
};

struct etcd_net;

struct etcd_net *etcd_net_new(const struct etcd_spec *spec); /* copies the spec */
void etcd_net_free(struct etcd_net *n);
/* Sends a request to /v3/PATH. *ret is the answer. After a failure, *ret_why is the reason, for messages. The arena owns both. */
enum etcd_end etcd_ask(struct etcd_net *n, struct arena *a, const char *path, const char *body, size_t len, const struct val **ret, const char **ret_why);
/* Returns a message about the members that etcd_ask has skipped since the last call, or NULL. */
const char *etcd_net_note(struct etcd_net *n, struct arena *a);
void etcd_net_patience(struct etcd_net *n, int64_t ms);
/* Makes a running etcd_ask return after its current request. Any thread may call this function. */
void etcd_net_stop(struct etcd_net *n);

#endif
