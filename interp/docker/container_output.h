/* container_output.h: reads the output of a container that has no terminal. The engine sends standard output and standard error over one connection. These
 * functions separate the two streams, report each line, and keep the output up to a limit. Standard output can go to a file instead. */
#ifndef DOCKER_CONTAINER_OUTPUT_H
#define DOCKER_CONTAINER_OUTPUT_H

#include "base/buf.h"
#include "base/sha256.h"

#include <stdint.h>

struct output_stream {
    struct buf kept, line; /* kept: the output in memory. line: the current line so far */
    bool is_err;
};

enum { output_frame_head = 8 };

struct container_output {
    struct output_stream out, err; /* out.kept stays empty if stdout goes to a file */
    uint64_t bytes;              /* length of standard output */
    struct sha256 sha;           /* SHA-256 of standard output */
    char why[300];               /* the reason for the last error */
    void (*tell)(void *ud, bool is_err, const char *line, size_t len); /* called for each non-empty line, unless the line goes to a file. May be NULL */
    void *ud;
    /* the next fields are private */
    unsigned char frame[output_frame_head];
    size_t frame_len;
    uint32_t frame_left;
    int fd;
    char *path;
};

void output_init(struct container_output *s, size_t max_out, size_t max_err, void (*tell)(void *ud, bool is_err, const char *line, size_t len), void *ud);
/* Writes standard output to a new file with mode 0600. On failure, returns false with the reason in `why`. */
bool output_to_file(struct container_output *s, const char *path);
/* Parses the next data from the connection. The data can have any length. On failure, returns false with the reason in `why`. */
bool output_add(struct container_output *s, const char *data, size_t len);
/* Whether the data so far ends in the middle of a frame. */
bool output_is_cut(const struct container_output *s);
/* Call this when the connection has ended. If a stream does not end with a newline, reports its last line. */
void output_end(struct container_output *s);
/* Syncs and closes the output file. Returns false if the file is incomplete, with the reason in `why`. Without a file, does nothing and returns true. */
bool output_sync(struct container_output *s);
void output_free(struct container_output *s);

#endif
