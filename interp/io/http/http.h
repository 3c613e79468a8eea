/* http.h: HTTP over TCP, TLS and unix sockets, with many requests at the same time. quorate loads libcurl for the first request. quorate never follows
 * redirects and uses a proxy only if the request names one.
 * quorate verifies TLS certificates unless the request sets tls.insecure. */
#ifndef IO_HTTP_HTTP_H
#define IO_HTTP_HTTP_H

#include "base/buf.h"
#include "io/http/proxy.h"
#include "io/loop.h"
#include "value/tls.h"

#include <sys/socket.h>

struct http;
struct http_request;

enum http_failure {
    HTTP_OK,          /* the server answered (see status) */
    HTTP_RESOLVE,     /* the host name does not resolve */
    HTTP_CONNECT,     /* connection refused, host unreachable, no such socket, or an address that may_connect rejects */
    HTTP_TLS,         /* invalid certificate or failed handshake */
    HTTP_TIMEOUT,     /* the timeout expired */
    HTTP_CANCELLED,
    HTTP_TOO_LARGE,   /* the response body exceeded max_body */
    HTTP_BROKEN,      /* any other error */
    HTTP_UNAVAILABLE, /* libcurl cannot be loaded */
    HTTP_FILE,        /* quorate could not read or write a file. The message names the file */
};

struct http_result {
    enum http_failure failure;
    const char *message;    /* text of the error, or "" without an error */
    long status;            /* 0 if failure is not HTTP_OK */
    const char *body;
    size_t len;
    uint64_t file_bytes;    /* bytes written to to_file */
    const char *date;       /* the Date header, or NULL */
    const char *api_version; /* the Api-Version header, or NULL */
    const char *certificate; /* with wants_certificate: the server's certificate as PEM; or NULL */
    int64_t elapsed_ms;
    bool sent;              /* false: no part of the request was sent, so the request has changed nothing */
    bool is_unreachable;    /* no route leads to the machine, or it has not reacted to the connection */
    bool is_port_closed;    /* with HTTP_CONNECT: nothing listens on the port or socket. For an engine: at any of its URLs */
    bool names_url;         /* `message` has the URLs that were tried */
    bool refused;           /* a server runs, but does not let quorate in: TLS has failed, or the answer is not HTTP */
};

struct http_spec {
    const char *method;          /* such as "GET" */
    const char *url;
    const char *unix_socket;     /* path, or NULL */
    const char *connect_to;      /* "HOST:PORT" to connect to instead of the host in the URL, or NULL. The certificate must still match the URL */
    const char *const *headers;  /* "Name: value" strings, ended by NULL. NULL: no headers */
    const char *body;
    size_t len;
    const char *body_file;       /* a regular file to stream as the body instead of `body`, or NULL */
    const char *to_file;         /* a new file (0600) for the body of a 2xx response, synced at the end. NULL: keep the body in memory */
    struct tls tls;              /* for https:// */
    bool wants_certificate;      /* return the server's certificate. The request then needs a new connection */
    const char *user, *password; /* basic authentication, or NULL */
    struct http_proxy proxy;     /* with a proxy, a result never has is_unreachable or is_port_closed */
    int64_t timeout_ms;          /* timeout of the complete request. Default: 30 s */
    int64_t connect_ms;          /* timeout for connecting. Default: 5 s */
    size_t max_body;             /* maximum bytes of the body in memory. Default: 64 MiB */
    /* If set, quorate calls this function for each address before it connects. If the function returns false, quorate does not connect to this address.
     * The request never reuses an existing connection, because libcurl calls this function only when it opens a socket (CURLOPT_OPENSOCKETFUNCTION(3)). NULL:
     * every address is allowed. */
    bool (*may_connect)(void *ud, const struct sockaddr *sa);
    void *connect_ud;            /* must stay valid until done is called */
    bool connect_only;           /* connect, with TLS for https://, but send no request. See http_fd */
    void (*done)(void *ud, const struct http_result *r); /* called once, from the loop. r is valid only during the call */
    void *ud;
};

#define HTTP_LIBRARY_MISSING "quorate cannot load libcurl.so.4: install the package libcurl4"
struct arena;
/* Returns the versions of libcurl and of its TLS library, or NULL if libcurl cannot be loaded. */
const char *http_library_version(struct arena *a);

struct http *http_new(struct loop *l);
void http_free(struct http *h);
/* Returns false if libcurl cannot be loaded. The first request also calls this function. */
bool http_load_library(struct http *h);
/* Copies everything in spec. Never returns NULL: the callback `done` receives all errors. */
struct http_request *http_start(struct http *h, const struct http_spec *spec);
void http_cancel(struct http_request *r); /* calls `done` with HTTP_CANCELLED */
void http_drop(struct http_request *r);   /* ends the request without calling done */
/* The next three functions are for requests with connect_only. After done has reported success (HTTP_OK, status 0), the connection stays open
 * until http_drop. */
int http_fd(struct http_request *r); /* returns the descriptor to watch, or -1 if the connection is lost */
enum { HTTP_AGAIN = -1, HTTP_GONE = -2 };
long http_send(struct http_request *r, const void *data, size_t len); /* returns the bytes sent, HTTP_AGAIN or HTTP_GONE */
long http_recv(struct http_request *r, void *data, size_t len);       /* returns the bytes received, 0 at the end of the stream, HTTP_AGAIN or HTTP_GONE */
const char *http_failure_name(enum http_failure f); /* "timeout", "connect", … */

#endif
