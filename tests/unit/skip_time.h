/* skip_time.h: lets a test skip time. For example, a test sets a timeout of a minute, waits until the peer has read the request, and then skips the minute. The
 * test then does not wait for a real minute, and the load of the machine cannot change the order of events. */
#ifndef UNIT_SKIP_TIME_H
#define UNIT_SKIP_TIME_H

#include "io/loop.h"

/* Advances the monotonic clocks of this process, also for libcurl and libuv. Sleeps, condition variables and other processes use the real time. */
void skip_seconds(int seconds);
/* Runs the loop until something happens, but for at most a millisecond. Use this to wait for other threads and processes, which do not wake the loop. */
void turn_briefly(struct loop *l);

#endif
