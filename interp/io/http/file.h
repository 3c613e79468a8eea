/* file.h: sends a file as an HTTP body, or writes an HTTP body to a file. Reads and writes files in pieces, so files of any size need the same memory. */
#ifndef IO_HTTP_FILE_H
#define IO_HTTP_FILE_H

#include <stddef.h>
#include <stdint.h>

struct http_file {
    int fd;         /* -1: no file is open */
    uint64_t size;  /* size of the file to send, when quorate opened it. This size is the Content-Length, so quorate never sends more than `size` bytes */
    uint64_t bytes; /* bytes read or written so far */
    char error[512]; /* "PATH: reason", or "" */
    char path[256]; /* the last part of the path, for messages */
};

enum { HTTP_FILE_ABORT = 0x10000000 }; /* the value of CURL_READFUNC_ABORT, which makes libcurl abort the transfer (curl.h) */

void http_file_init(struct http_file *f);
/* Opens a file to send. Only regular files can be sent. Returns false with the reason in `error`. */
bool http_file_send(struct http_file *f, const char *path);
/* Creates a new file with mode 0600. Returns false with the reason in `error`. */
bool http_file_take(struct http_file *f, const char *path);
/* A read function for libcurl. ud is the http_file. */
size_t http_file_read(char *data, size_t size, size_t n, void *ud);
size_t http_file_write(struct http_file *f, const char *data, size_t len); /* returns len, or 0 after an error */
bool http_file_sync(struct http_file *f); /* returns false with the reason in `error` */
void http_file_close(struct http_file *f);

#endif
