#include "io/http/answer.h"

#include <string.h>
#include <strings.h>

const char *http_failure_name(enum http_failure f) {
    static const char *const names[] = {"ok", "resolve", "connect", "tls", "timeout", "cancelled", "too-large", "broken", "unavailable", "file"};
    return names[f];
}

void http_answer_init(struct http_answer *a, size_t max_body) {
    buf_init(&a->body, max_body);
    buf_init(&a->date, 0);
    buf_init(&a->api_version, 0);
    http_file_init(&a->to);
}

void http_answer_done(struct http_answer *a) {
    buf_done(&a->body);
    buf_done(&a->date);
    buf_done(&a->api_version);
    http_file_close(&a->to);
}

static void take_header(struct buf *out, const char *line, size_t len, const char *name) {
    const size_t n = strlen(name);
    if (len <= n || strncasecmp(line, name, n) || line[n] != ':')
        return;
    line += n + 1;
    len -= n + 1;
    while (len && (*line == ' ' || *line == '\t'))
        line++, len--;
    while (len && (line[len - 1] == '\r' || line[len - 1] == '\n' || line[len - 1] == ' '))
        len--;
    buf_clear(out);
    buf_add(out, line, len);
}

void http_answer_header(struct http_answer *a, const char *line, size_t len) {
    take_header(&a->date, line, len, "Date");
    take_header(&a->api_version, line, len, "Api-Version");
}

size_t http_answer_body(struct http_answer *a, long status, const char *data, size_t len) {
    if (a->to.fd >= 0 && status >= 200 && status < 300) /* keep the body of an error response in memory, not in the file */
        return http_file_write(&a->to, data, len);
    buf_add(&a->body, data, len);
    return a->body.over ? 0 : len;
}

void http_answer_tell(struct http_answer *a, struct http_result *ret) {
    if (ret->failure == HTTP_OK && a->to.fd >= 0 && !http_file_sync(&a->to)) {
        ret->failure = HTTP_FILE;
        ret->message = a->to.error;
    }
    if (ret->failure != HTTP_OK)
        ret->status = 0;
    ret->body = a->body.data;
    ret->len = a->body.len;
    ret->file_bytes = a->to.bytes;
    ret->date = a->date.len ? a->date.data : NULL;
    ret->api_version = a->api_version.len ? a->api_version.data : NULL;
}
