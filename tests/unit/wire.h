/* wire.h: an HTTP server on loopback or a unix socket, in a thread, with faults that the test chooses. Paths, with or without an API version before them:
 *
 *   /version  200, the API versions
 *   /_ping    200 OK             /hello    200 "hello"           /request  200, the text of the request
 *   /volumes… 200, the path of the request
 *   /chunked  200 in chunks      /large/N  200, N bytes          /status/N status N
 *   /redirect 302 to /hello      /silent   no answer             /half     half the body, then nothing
 *   /cut      half, then closed  /reset    half, then reset      /close    closed without an answer
 *   /once     200, but the server closes the connection when it has read the next request */
#ifndef UNIT_WIRE_H
#define UNIT_WIRE_H

struct wire;

struct wire_spec {
    const char *path;        /* unix socket; NULL: loopback, any port */
    const char *api_version; /* NULL: neither a header nor /version reports a version */
    const char *min_api_version;
    int version_status, ping_status; /* 0: 200 */
    bool version_hangs, version_closes, ping_hangs;
    bool mute;               /* accepts connections and never answers */
    const char *greeting;    /* sends this text to each client and closes the connection, without HTTP */
};

struct wire *wire_start(const struct wire_spec *spec);
void wire_stop(struct wire *w);
int wire_port(const struct wire *w);
int wire_connections(const struct wire *w);
int wire_requests(const struct wire *w); /* excluding requests for /version and /_ping */
int wire_looks(const struct wire *w);    /* requests for /version */
/* Returns a loopback port that refuses connections until this process ends. This process binds the port, so no other program can use it. */
int wire_dead_port(void);
/* A free port on loopback, for a server that cannot choose a port itself. Another program can take the port first. */
int wire_free_port(void);

#endif
