/* http_priv.h: declarations that http.c and options.c share. http.c runs the transfers on the loop. options.c prepares the requests. */
#ifndef IO_HTTP_HTTP_PRIV_H
#define IO_HTTP_HTTP_PRIV_H

#include "io/http/answer.h"
#include "io/http/file.h"
#include "io/http/http.h"

#include <curl/curl.h>

/* ---- libcurl. quorate loads it at the first use, because loading it and about 30 other libraries takes 5 ms (seen on Debian 12) ---- */

#define CURL_FUNCTIONS(X)                                                                                                              \
    X(curl_global_init) X(curl_easy_init) X(curl_easy_setopt) X(curl_easy_getinfo) X(curl_easy_cleanup) X(curl_easy_strerror)          \
    X(curl_slist_append) X(curl_slist_free_all) X(curl_multi_init) X(curl_multi_setopt) X(curl_multi_add_handle) X(curl_version_info)  \
    X(curl_easy_send) X(curl_easy_recv) X(curl_multi_remove_handle) X(curl_multi_socket_action) X(curl_multi_assign) X(curl_multi_info_read) X(curl_multi_cleanup)

/* curl.h also defines type-checking macros with these names. Remove the macros, because dlsym needs the functions. */
#undef curl_easy_setopt
#undef curl_easy_getinfo
#undef curl_multi_setopt

struct curl {
#define X(name) typeof(&name) name;
    CURL_FUNCTIONS(X)
#undef X
};

struct http {
    struct loop *loop;
    struct curl curl;
    CURLM *multi;
    bool tried;
    uint64_t timer;
    struct http_request *all;
};

struct http_request {
    struct http *http;
    struct http_request *next, *prev;
    CURL *easy;
    struct curl_slist *headers, *connect_to;
    struct http_answer answer;
    char *sent_body;
    char *proxy; /* its URL without the login, or NULL */
    struct http_file from; /* file to send as the body. Not open if the request sends no file */
    char error[CURL_ERROR_SIZE];
    int64_t started; /* in milliseconds on the loop's clock */
    bool cancelled, sent, connect_only;
    uint64_t soon; /* timer that calls done if the transfer was cancelled or never started */
    enum http_failure early; /* the reason why the transfer never started */
    void (*done)(void *ud, const struct http_result *r);
    void *ud;
    bool (*may_connect)(void *ud, const struct sockaddr *sa);
    void *connect_ud;
    bool kept_off; /* may_connect has rejected an address */
};

/* ---- options.c ---- */

/* Sets all options of r->easy. Ends the process if memory runs out. */
void http_set_options(struct http_request *r, const struct http_spec *spec);

#endif
