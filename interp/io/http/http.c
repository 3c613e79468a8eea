#include "io/http/http_priv.h"

#include "base/arena.h"
#include "io/linkage.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

static const size_t default_body = (size_t)64 << 20;

static int on_socket(CURL *easy, curl_socket_t fd, int what, void *ud, void *socket_ud);
static int on_timer_wanted(CURLM *multi, long ms, void *ud);

static bool load_functions(struct curl *curl) {
    static const char *const files[] = {"libcurl.so.4", "libcurl-gnutls.so.4", NULL};
    void *library = linkage_open(files);
    if (!library)
        return false;
#define X(name)                                                                                                                        \
    curl->name = LINKAGE_FUNCTION(library, name);                                                                                      \
    if (!curl->name)                                                                                                                   \
        return false;
    CURL_FUNCTIONS(X)
#undef X
    return true;
}

const char *http_library_version(struct arena *a) {
    struct curl curl;
    if (!load_functions(&curl))
        return NULL;
    const curl_version_info_data *info = curl.curl_version_info(CURLVERSION_NOW);
    return arena_printf(a, "%s (%s)", info->version, info->ssl_version ? info->ssl_version : "no TLS");
}

bool http_load_library(struct http *h) {
    if (h->tried)
        return h->multi != NULL;
    h->tried = true;
    if (!load_functions(&h->curl) || h->curl.curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        return false;
    h->multi = h->curl.curl_multi_init();
    if (!h->multi)
        mem_none();
    h->curl.curl_multi_setopt(h->multi, CURLMOPT_SOCKETFUNCTION, on_socket);
    h->curl.curl_multi_setopt(h->multi, CURLMOPT_SOCKETDATA, h);
    h->curl.curl_multi_setopt(h->multi, CURLMOPT_TIMERFUNCTION, on_timer_wanted);
    h->curl.curl_multi_setopt(h->multi, CURLMOPT_TIMERDATA, h);
    return true;
}

/* ---- the end of a request ---- */

static void unlink_request(struct http_request *r) {
    *(r->prev ? &r->prev->next : &r->http->all) = r->next;
    if (r->next)
        r->next->prev = r->prev;
}

static void request_free(struct http_request *r) {
    struct http *h = r->http;
    if (r->easy) {
        h->curl.curl_multi_remove_handle(h->multi, r->easy);
        h->curl.curl_easy_cleanup(r->easy);
    }
    if (r->headers)
        h->curl.curl_slist_free_all(r->headers);
    if (r->connect_to)
        h->curl.curl_slist_free_all(r->connect_to);
    http_answer_done(&r->answer);
    free(r->sent_body);
    free(r->proxy);
    http_file_close(&r->from);
    free(r);
}

static const char *server_certificate(const struct http_request *r) {
    static const char key[] = "Cert:";
    struct curl_certinfo *chain = NULL;
    if (!r->easy || r->http->curl.curl_easy_getinfo(r->easy, CURLINFO_CERTINFO, &chain) != CURLE_OK || !chain || chain->num_of_certs < 1)
        return NULL;
    for (const struct curl_slist *field = chain->certinfo[0]; field; field = field->next)
        if (!strncmp(field->data, key, strlen(key)))
            return field->data + strlen(key);
    return NULL;
}

static void finish_as(struct http_request *r, enum http_failure failure, const char *message, bool refused) {
    struct http *h = r->http;
    long status = 0, os = 0;
    double resolved = 0, connected = 0;
    if (r->easy) {
        h->curl.curl_easy_getinfo(r->easy, CURLINFO_NAMELOOKUP_TIME, &resolved);
        h->curl.curl_easy_getinfo(r->easy, CURLINFO_CONNECT_TIME, &connected);
        h->curl.curl_easy_getinfo(r->easy, CURLINFO_RESPONSE_CODE, &status);
        h->curl.curl_easy_getinfo(r->easy, CURLINFO_OS_ERRNO, &os);
    }
    if (r->soon)
        loop_timer_stop(h->loop, r->soon);
    struct http_result result = {.failure = failure, .message = message, .status = status, .elapsed_ms = loop_now(h->loop) - r->started, .sent = r->sent};
    result.refused = refused;
    result.is_port_closed = failure == HTTP_CONNECT && (os == ECONNREFUSED || os == ENOENT);
    result.is_unreachable = failure == HTTP_CONNECT
        ? os == EHOSTUNREACH || os == ENETUNREACH || os == EHOSTDOWN || os == ETIMEDOUT
        : failure == HTTP_TIMEOUT && resolved > 0 && !(connected > 0) && !r->sent;
    if (r->proxy) /* the connection was to the proxy, so its failure proves nothing about the server */
        result.is_port_closed = result.is_unreachable = false;
    result.certificate = server_certificate(r);
    http_answer_tell(&r->answer, &result);
    unlink_request(r);
    r->done(r->ud, &result);
    request_free(r);
}

static void finish(struct http_request *r, enum http_failure failure, const char *message) {
    finish_as(r, failure, message, false);
}

/* In TLS 1.3, a server rejects a client certificate only after the handshake, so libcurl reports the alert as an error in reading
 * or writing. */
static bool is_tls_alert(const struct http_request *r, CURLcode code) {
    return (code == CURLE_RECV_ERROR || code == CURLE_SEND_ERROR) && strstr(r->error, " alert ");
}

static enum http_failure failure_of(const struct http_request *r, CURLcode code) {
    if (code != CURLE_OK && (*r->from.error || *r->answer.to.error))
        return HTTP_FILE;
    if (is_tls_alert(r, code))
        return HTTP_TLS;
    switch (code) {
    case CURLE_OK:
        return HTTP_OK;
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_RESOLVE_PROXY:
        return HTTP_RESOLVE;
    case CURLE_COULDNT_CONNECT:
        return HTTP_CONNECT;
    case CURLE_OPERATION_TIMEDOUT:
        return HTTP_TIMEOUT;
    case CURLE_SSL_CONNECT_ERROR:
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CERTPROBLEM:
    case CURLE_SSL_CACERT_BADFILE:
    case CURLE_SSL_CIPHER:
    case CURLE_SSL_ISSUER_ERROR:
    case CURLE_SSL_INVALIDCERTSTATUS:
        return HTTP_TLS;
    case CURLE_WRITE_ERROR:
        return r->answer.body.over ? HTTP_TOO_LARGE : HTTP_BROKEN;
    default:
        return HTTP_BROKEN;
    }
}

/* Writes an error message for users. libcurl's own messages are long and can omit the reason. Example: "Failed to connect to 10.0.0.1 port 2375 after 0 ms:
 * Couldn't connect to server" (lib/connect.c in libcurl 7.88). */
static void message_of(const struct http_request *r, CURLcode code, char *text, size_t size) {
    const struct http *h = r->http;
    static const struct {
        CURLcode code;
        const char *text;
    } words[] = {
        {CURLE_COULDNT_RESOLVE_HOST, "the host name does not resolve"},
        {CURLE_COULDNT_RESOLVE_PROXY, "the host name does not resolve"},
        {CURLE_GOT_NOTHING, "the connection was closed without an answer"},
        {CURLE_PARTIAL_FILE, "the connection was closed in the middle of the answer"},
        {CURLE_URL_MALFORMAT, "the URL is malformed"},
        {CURLE_UNSUPPORTED_PROTOCOL, "the URL must begin with http:// or https://"},
        {CURLE_WEIRD_SERVER_REPLY, "the answer is not HTTP"},
    };
    const double seconds = (double)(loop_now(h->loop) - r->started) / 1000;
    double connected = 0;
    long os = 0, status = 0;
    h->curl.curl_easy_getinfo(r->easy, CURLINFO_RESPONSE_CODE, &status);
    h->curl.curl_easy_getinfo(r->easy, CURLINFO_OS_ERRNO, &os);
    h->curl.curl_easy_getinfo(r->easy, CURLINFO_CONNECT_TIME, &connected);
    snprintf(text, size, "%s", *r->error ? r->error : h->curl.curl_easy_strerror(code));
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (words[i].code == code)
            snprintf(text, size, "%s", words[i].text);
    if (code == CURLE_COULDNT_CONNECT && os) {
        snprintf(text, size, "%s", os == ENOENT ? "there is no such socket" : strerror((int)os));
        *text = (char)tolower((unsigned char)*text);
    }
    if (code == CURLE_COULDNT_CONNECT && r->kept_off)
        snprintf(text, size, "the host name resolves to an internal address, such as a loopback or private address. The site must allow this address as "
                             "http:ADDRESS [right-not-granted]");
    if (code == CURLE_OPERATION_TIMEDOUT) /* `connected` is 0 for a reused connection (Curl_conn_connect in libcurl 7.88), so also check `sent` */
        snprintf(text, size, status                      ? "the answer did not end within %.1f s"
                             : connected > 0 || r->sent ? "connected, but no answer within %.1f s"
                                                        : "no connection within %.1f s", seconds);
    else if (code == CURLE_WRITE_ERROR && r->answer.body.over)
        snprintf(text, size, "the answer is longer than %zu bytes", r->answer.body.max);
    else if (code == CURLE_SSL_CONNECT_ERROR && strstr(text, "wrong version number"))
        snprintf(text, size, "the server does not use TLS");
    else if (is_tls_alert(r, code))
        snprintf(text, size, "the server has refused the TLS connection:%.*s", (int)strcspn(strstr(r->error, " alert ") + 6, ","),
                 strstr(r->error, " alert ") + 6);
    if (*r->from.error || *r->answer.to.error)
        snprintf(text, size, "%s", *r->from.error ? r->from.error : r->answer.to.error);
}

/* Returns the status with which a proxy has refused CONNECT, or 0. */
static long tunnel_refusal(const struct http_request *r) {
    long status = 0;
    r->http->curl.curl_easy_getinfo(r->easy, CURLINFO_HTTP_CONNECTCODE, &status);
    return status >= 300 ? status : 0;
}

/* Whether libcurl may have sent the request or a part of it. */
static bool may_be_sent(const struct http_request *r) {
    double ready = 0;
    long bytes = 0;
    r->http->curl.curl_easy_getinfo(r->easy, CURLINFO_PRETRANSFER_TIME, &ready);
    r->http->curl.curl_easy_getinfo(r->easy, CURLINFO_REQUEST_SIZE, &bytes);
    return !tunnel_refusal(r) && (ready > 0 || bytes > 0);
}

static void name_proxy(const struct http_request *r, char *text, size_t size) {
    char reason[256];
    if (tunnel_refusal(r))
        snprintf(reason, sizeof reason, "it answered with status %ld", tunnel_refusal(r));
    else
        snprintf(reason, sizeof reason, "%.255s", text);
    snprintf(text, size, "with the proxy %.200s: %s", r->proxy, reason);
}

static void finished(struct http_request *r, CURLcode code) {
    char text[512] = "";
    r->sent = may_be_sent(r);
    if (r->cancelled) {
        finish(r, HTTP_CANCELLED, "cancelled");
        return;
    }
    if (r->connect_only && code == CURLE_OK) { /* from now on, the caller owns the connection */
        const struct http_result result = {.failure = HTTP_OK, .message = "", .body = "", .elapsed_ms = loop_now(r->http->loop) - r->started};
        r->done(r->ud, &result);
        return;
    }
    if (code != CURLE_OK)
        message_of(r, code, text, sizeof text);
    if (code != CURLE_OK && r->proxy)
        name_proxy(r, text, sizeof text);
    const enum http_failure failure = failure_of(r, code);
    /* libcurl 7.88 reports an answer without a status line as an unsupported protocol (Curl_http_readwrite_headers in
     * lib/http.c) */
    const bool is_not_http = r->sent && (code == CURLE_WEIRD_SERVER_REPLY || code == CURLE_UNSUPPORTED_PROTOCOL);
    finish_as(r, failure, is_not_http ? "the answer is not HTTP" : text, failure == HTTP_TLS || is_not_http);
}

static void look_for_finished(struct http *h) {
    CURLMsg *m;
    int left;
    while ((m = h->curl.curl_multi_info_read(h->multi, &left)))
        if (m->msg == CURLMSG_DONE) {
            struct http_request *r = NULL;
            const CURLcode code = m->data.result; /* read this first, because m is invalid after the handle is removed (curl_multi_info_read(3)) */
            h->curl.curl_easy_getinfo(m->easy_handle, CURLINFO_PRIVATE, &r);
            finished(r, code);
        }
}

/* ---- libcurl on the loop ---- */

/* Ends the process if libcurl runs out of memory. Otherwise quorate could wait forever for a transfer. */
static void managed(CURLMcode code) {
    if (code == CURLM_OUT_OF_MEMORY)
        mem_none();
}

static void act(struct http *h, curl_socket_t fd, int events) {
    int running;
    managed(h->curl.curl_multi_socket_action(h->multi, fd, events, &running));
    look_for_finished(h);
}

struct watch {
    struct http *http;
    curl_socket_t fd;
    struct loop_fd *poll;
};

static void on_fd(void *ud, unsigned events) {
    struct watch *w = ud;
    act(w->http, w->fd, (events & LOOP_READ ? CURL_CSELECT_IN : 0) | (events & LOOP_WRITE ? CURL_CSELECT_OUT : 0));
}

static int on_socket(CURL *easy, curl_socket_t fd, int what, void *ud, void *socket_ud) {
    (void)easy;
    struct http *h = ud;
    struct watch *w = socket_ud;
    if (what == CURL_POLL_REMOVE) {
        if (w) {
            loop_fd_stop(w->poll);
            free(w);
        }
        h->curl.curl_multi_assign(h->multi, fd, NULL);
        return 0;
    }
    const unsigned events = (what & CURL_POLL_IN ? LOOP_READ : 0) | (what & CURL_POLL_OUT ? LOOP_WRITE : 0);
    if (!w) {
        w = mem_alloc(sizeof *w);
        *w = (struct watch){.http = h, .fd = fd};
        w->poll = loop_fd_watch(h->loop, fd, events, on_fd, w);
        h->curl.curl_multi_assign(h->multi, fd, w);
    } else {
        loop_fd_change(w->poll, events);
    }
    return 0;
}

static void on_timer(void *ud) {
    struct http *h = ud;
    h->timer = 0;
    act(h, CURL_SOCKET_TIMEOUT, 0);
}

static int on_timer_wanted(CURLM *multi, long ms, void *ud) {
    (void)multi;
    struct http *h = ud;
    loop_timer_stop(h->loop, h->timer);
    h->timer = ms < 0 ? 0 : loop_timer(h->loop, ms, on_timer, h);
    return 0;
}

struct http *http_new(struct loop *l) {
    struct http *h = mem_alloc(sizeof *h);
    h->loop = l;
    return h;
}

void http_drop(struct http_request *r) {
    if (r->soon)
        loop_timer_stop(r->http->loop, r->soon);
    unlink_request(r);
    request_free(r);
}

void http_free(struct http *h) {
    while (h->all)
        http_drop(h->all);
    if (h->multi)
        h->curl.curl_multi_cleanup(h->multi);
    loop_timer_stop(h->loop, h->timer); /* curl_multi_cleanup may have started the timer again */
    /* the library stays loaded, because OpenSSL may have registered an exit handler (OPENSSL_init_crypto(3)) */
    free(h);
}

/* ---- a request ---- */

static void on_soon(void *ud) {
    struct http_request *r = ud;
    r->soon = 0;
    const char *file = *r->from.error ? r->from.error : r->answer.to.error;
    finish(r, r->cancelled ? HTTP_CANCELLED : r->early, r->cancelled ? "cancelled" : *file ? file : HTTP_LIBRARY_MISSING);
}

struct http_request *http_start(struct http *h, const struct http_spec *spec) {
    struct http_request *r = mem_alloc(sizeof *r);
    *r = (struct http_request){.http = h, .next = h->all, .started = loop_now(h->loop), .connect_only = spec->connect_only,
                                .may_connect = spec->may_connect, .connect_ud = spec->connect_ud, .done = spec->done, .ud = spec->ud};
    http_answer_init(&r->answer, spec->max_body ? spec->max_body : default_body);
    if (h->all)
        h->all->prev = r;
    h->all = r;
    http_file_init(&r->from);
    const bool files = (!spec->body_file || http_file_send(&r->from, spec->body_file)) && (!spec->to_file || http_file_take(&r->answer.to, spec->to_file));
    if (!files || !http_load_library(h)) {
        r->early = files ? HTTP_UNAVAILABLE : HTTP_FILE;
        r->soon = loop_timer(h->loop, 0, on_soon, r);
        return r;
    }
    r->easy = h->curl.curl_easy_init();
    if (!r->easy)
        mem_none();
    http_set_options(r, spec);
    managed(h->curl.curl_multi_add_handle(h->multi, r->easy));
    return r;
}

void http_cancel(struct http_request *r) {
    struct http *h = r->http;
    if (r->cancelled)
        return;
    r->cancelled = true;
    if (r->easy) { /* end the transfer now. on_soon calls done in the next iteration of the loop */
        r->sent = may_be_sent(r);
        h->curl.curl_multi_remove_handle(h->multi, r->easy);
    }
    if (!r->soon)
        r->soon = loop_timer(h->loop, 0, on_soon, r);
}

/* ---- connections ---- */

int http_fd(struct http_request *r) {
    curl_socket_t fd = CURL_SOCKET_BAD;
    if (r->http->curl.curl_easy_getinfo(r->easy, CURLINFO_ACTIVESOCKET, &fd) != CURLE_OK || fd == CURL_SOCKET_BAD)
        return -1;
    return fd;
}

long http_send(struct http_request *r, const void *data, size_t len) {
    size_t n = 0;
    const CURLcode code = r->http->curl.curl_easy_send(r->easy, data, len, &n);
    return code == CURLE_OK ? (long)n : code == CURLE_AGAIN ? HTTP_AGAIN : HTTP_GONE;
}

long http_recv(struct http_request *r, void *data, size_t len) {
    size_t n = 0;
    const CURLcode code = r->http->curl.curl_easy_recv(r->easy, data, len, &n);
    return code == CURLE_OK ? (long)n : code == CURLE_AGAIN ? HTTP_AGAIN : HTTP_GONE;
}
