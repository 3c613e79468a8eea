/* answer.h: keeps the body and two headers of an HTTP response. The body goes to a file, or stays in memory up to a limit. */
#ifndef IO_HTTP_ANSWER_H
#define IO_HTTP_ANSWER_H

#include "base/buf.h"
#include "io/http/file.h"
#include "io/http/http.h"

struct http_answer {
    struct buf body, date, api_version;
    struct http_file to; /* file for the body of a 2xx response. Not open if the body is kept in memory */
};

void http_answer_init(struct http_answer *a, size_t max_body);
void http_answer_done(struct http_answer *a);
/* Parses one header line of the response. */
void http_answer_header(struct http_answer *a, const char *line, size_t len);
/* Adds a piece of the body. Returns len, or 0 if the body is too long or could not be written. */
size_t http_answer_body(struct http_answer *a, long status, const char *data, size_t len);
/* Puts the body and the headers into *ret. If the file cannot be synced, changes ret->failure to HTTP_FILE. After any failure, sets ret->status to 0. */
void http_answer_tell(struct http_answer *a, struct http_result *ret);

#endif
