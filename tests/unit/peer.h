/* peer.h: an HTTP server on a unix socket, in a thread, for tests of code that sends requests to engines.
 *
 *   …/version        API versions up to 1.41      …/silent      reads the request and never answers
 *   …/echo           200, the request's body      …/status/N    status N, {"message": "status N"}
 *   …/meet/N         answers when N such requests have arrived, which proves that they were parallel
 *   …/count          {"bytes": N}: the length of the request's body, which can be of any size
 *   …/zeros/N        200, N bytes of 0 */
#ifndef UNIT_PEER_H
#define UNIT_PEER_H

struct peer;

struct peer *peer_start(const char *path);
void peer_stop(struct peer *p);
/* The number of requests that the server has read, excluding requests for /version. */
int peer_requests(const struct peer *p);
/* The first words of the last request, such as "POST /v1.41/echo", and its body. After …/count, the body is not stored, and peer_last returns
 * "an archive" or "something". */
const char *peer_last(const struct peer *p);
const char *peer_last_body(const struct peer *p);

#endif
