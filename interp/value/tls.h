/* tls.h: the TLS settings of a client. Engines, journals, products and ctx.http share these settings and their keys. */
#ifndef VALUE_TLS_H
#define VALUE_TLS_H

#include "value/schema.h"

struct tls {
    bool is_on;             /* the user asked for TLS. Matters only for a URL whose scheme leaves this open, such as tcp:// */
    const char *ca;         /* the file with the only trusted authorities. NULL: trust the authorities of the system */
    const char *cert, *key; /* the files of the client certificate, or NULL */
    bool insecure;          /* do not verify the server's certificate */
};

/* The entries of a field table, for a map that has the keys of TLS beside other keys. */
#define TLS_FIELDS                                                                                                            \
    {"ca", F_STRING, false, "file with the only certificates that are trusted (default: those of the system)", NULL, NULL},   \
    {"cert", F_STRING, false, "file with the client certificate", NULL, NULL},                                                \
    {"key", F_STRING, false, "file with the key of the client certificate", NULL, NULL},                                      \
    {"verify", F_BOOL, false, "false: quorate does not check the certificate, so another machine can pretend to be this server", NULL, NULL}

extern const struct field tls_fields[];

/* Reads the keys of TLS_FIELDS from a checked map, which may be NULL. Relative paths begin at `dir`. is_on is true if the map has
 * any of these keys. */
struct tls tls_read(struct arena *a, const struct val *map, const char *dir);
/* Reports a certificate without a key, and a key without a certificate. `owner` is a name such as "the node 'n1'". */
bool tls_check(const struct tls *t, const char *owner, struct mark at, struct err *err);
struct tls tls_copy(struct arena *a, const struct tls *t);

#endif
