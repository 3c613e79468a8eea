/* attach.h: sends the input of a container and reads its output. After the HTTP request POST /containers/ID/attach, the engine uses the connection as a
 * stream in both directions (ContainerAttach in https://docs.docker.com/reference/api/engine/version/v1.51/).
 *
 * Standard input comes from a file or a string. After the input, quorate closes only the sending direction of the connection. So the container sees the
 * end of its input, and its output still arrives.
 *
 * quorate writes standard output to a file, or keeps its first part in memory. quorate keeps only the last part of standard error. So a backup of any size
 * needs the same memory. */
#ifndef DOCKER_ATTACH_H
#define DOCKER_ATTACH_H

#include "docker/engines.h"

struct attach;

struct attach_result {
    enum http_failure failure; /* HTTP_OK: the output of the container has ended, or the engine refused the request (see status) */
    const char *message;       /* text of the error, or "" without an error */
    long status;               /* 101 or 200: the engine accepted the connection. 0: no response. Other: the engine refused to attach or to start */
    const char *body;          /* the engine's response if it refused the request. Otherwise `body` is not valid */
    size_t body_len;
    bool started;              /* quorate sent the request to start the container, and the engine did not answer 4xx. So the container may have run */
    const struct buf *out, *err; /* the output that quorate kept in memory. out is empty if standard output went to a file */
    uint64_t bytes;            /* length of standard output */
    char sha256[65];           /* SHA-256 of standard output, in hexadecimal */
};

struct attach_spec {
    const char *node, *container;
    bool start;                /* start the container after attaching, so that no output is lost. false: the container is already running, or has ended */
    const char *input_file;    /* file for standard input, or NULL */
    const char *input;         /* text for standard input, or NULL. If input and input_file are NULL, standard input is not attached */
    size_t input_len;
    const char *output_file;   /* new file for standard output, with mode 0600, synced at the end. NULL: standard output is kept in memory */
    size_t max_out, max_err;   /* maximum bytes of standard output and standard error in memory. Defaults: 1 MiB and 256 KiB */
    int64_t timeout_ms;        /* maximum time from attach_start to the end of the output. 0: no limit */
    /* Called for each non-empty line of output, unless the line goes to a file. quorate truncates lines at 4 KiB. May be NULL. */
    void (*line)(void *ud, bool is_err, const char *line, size_t len);
    void (*done)(void *ud, const struct attach_result *r); /* called once, from the loop. r is valid only during the call */
    void *ud;
};

/* Copies everything in spec. Never returns NULL: the callback `done` receives all errors. */
struct attach *attach_start(struct loop *l, struct engines *e, const struct attach_spec *spec);
void attach_cancel(struct attach *a); /* calls `done` with HTTP_CANCELLED. The container continues to run */

#endif
