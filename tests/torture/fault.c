/* A shared object for LD_PRELOAD. It makes the N-th call of a class fail, and optionally all later calls. It affects the program `quorate`, but not its child
 * processes.
 *
 * The environment variable FAULT_STATE names a file with a struct fault_state (fault.h). In this struct, torture.c sets the call that must fail. This object
 * records the calls and faults in the same struct. Both programs map the file, so the results survive a crash.
 *
 * This object counts the calls of each class from 1. A call on a regular file belongs to FAULT_JOURNAL. A call on a socket or a pipe belongs to FAULT_SOCKET.
 * Calls on the standard streams are not counted, so that the order of the counted calls is nearly the same in each run. */
#define _GNU_SOURCE
#include "fault.h"

#include <dlfcn.h>
#include <errno.h>
#include <execinfo.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <pwd.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static struct fault_state *state; /* NULL: no call fails or is counted */
static pid_t owner;               /* process ID of the program. A child between fork and exec has another ID, so its calls do not fail */

/* ---- call stacks ---- */

/* Returns a hash of the call stack. Each address counts once, so the depth of a recursion does not change the hash. */
static uint64_t hash_callers(void) {
    void *callers[96];
    uint64_t hash = 0;
    for (int i = 0, n = backtrace(callers, sizeof callers / sizeof *callers); i < n; i++) {
        int k = 0;
        while (callers[k] != callers[i])
            k++;
        if (k == i)
            hash = (hash ^ (uintptr_t)callers[i]) * 0x9e3779b97f4a7c15u, hash ^= hash >> 29;
    }
    return hash;
}

static bool is_first(uint64_t hash) {
    static uint64_t known[FAULT_PLACES];
    for (size_t i = 0; i < FAULT_PLACES; i++) {
        uint64_t *slot = &known[(hash + i) % FAULT_PLACES], none = 0;
        if (__atomic_compare_exchange_n(slot, &none, hash, false, __ATOMIC_RELAXED, __ATOMIC_RELAXED))
            return true;
        if (*slot == hash)
            return false;
    }
    return true;
}

/* ---- whether this call fails ---- */

static bool fails(enum fault_class class, const char *name) {
    if (!state || (pid_t)syscall(SYS_getpid) != owner)
        return false;
    const uint64_t n = __atomic_add_fetch(&state->calls[class], 1, __ATOMIC_RELAXED);
    if (class == FAULT_ALLOC && !state->at && n < FAULT_PLACES)
        state->first[n] = is_first(hash_callers());
    if (class != state->class || !state->at || (state->sticky ? n < state->at : n != state->at))
        return false;
    if (!__atomic_fetch_add(&state->fired, 1, __ATOMIC_RELAXED))
        strncpy(state->call, name, sizeof state->call - 1);
    return true;
}

static int error_of(int otherwise) {
    return state->error ? state->error : otherwise;
}

/* If `disk` is true, returns whether fd is a regular file. Otherwise returns whether fd is a socket or a pipe. Preserves errno. */
static bool is_kind(int fd, bool disk) {
    struct stat st;
    const int saved = errno;
    const bool ok = !fstat(fd, &st) && (disk ? fd > 2 && S_ISREG(st.st_mode) : fd > 2 && (S_ISSOCK(st.st_mode) || S_ISFIFO(st.st_mode)));
    errno = saved;
    return ok;
}

/* Pipes that libuv uses inside the process (src/unix/signal.c in libuv 1.44). These pipes have no peer that could fail. */
enum { most_fds = 4096 };
static bool own_pipe[most_fds];

static bool fails_on(int fd, bool disk, const char *name) {
    return state && !(fd >= 0 && fd < most_fds && own_pipe[fd]) && is_kind(fd, disk) && fails(disk ? FAULT_JOURNAL : FAULT_SOCKET, name);
}

__attribute__((constructor)) static void begin(void) {
    const char *path = getenv("FAULT_STATE");
    if (!path || strcmp(program_invocation_short_name, "quorate") != 0)
        return;
    const int fd = open(path, O_RDWR | O_CLOEXEC);
    void *p = fd < 0 ? MAP_FAILED : (void *)syscall(SYS_mmap, NULL, sizeof *state, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (fd >= 0)
        close(fd);
    unsetenv("FAULT_STATE");
    unsetenv("LD_PRELOAD");
    owner = getpid();
    hash_callers(); /* the first backtrace() loads a library (backtrace(3)), so call it before calls are counted */
    if (p != MAP_FAILED)
        state = p;
}

/* ---- the replaced functions ---- */

/* Finds the real function at the first call. */
#define NEXT(name, type)                                                                                                                              \
    static typeof(type) *next;                                                                                                                        \
    if (!next)                                                                                                                                        \
        *(void **)(&next) = dlsym(RTLD_NEXT, name)

#ifndef WITHOUT_ALLOC /* defined for sanitizers, which replace these functions themselves */
/* Allocation. These wrappers call the real functions by their internal names in glibc, because quorate assumes that dlsym() can call malloc(). */
extern void *__libc_malloc(size_t), *__libc_calloc(size_t, size_t), *__libc_realloc(void *, size_t), *__libc_memalign(size_t, size_t);

/* No allocation fails inside getpwuid(). These tests are about quorate, not about the C library and its modules for user names (nsswitch.conf(5)). */
static thread_local bool in_search;

struct passwd *getpwuid(uid_t uid) {
    NEXT("getpwuid", struct passwd *(uid_t));
    in_search = true;
    struct passwd *found = next(uid);
    in_search = false;
    return found;
}

static bool no_memory(const char *name) {
    if (in_search || !fails(FAULT_ALLOC, name))
        return false;
    errno = ENOMEM;
    return true;
}

void *malloc(size_t n) {
    return no_memory("malloc") ? NULL : __libc_malloc(n);
}

void *calloc(size_t n, size_t size) {
    return no_memory("calloc") ? NULL : __libc_calloc(n, size);
}

void *realloc(void *p, size_t n) {
    return n && no_memory("realloc") ? NULL : __libc_realloc(p, n);
}

void *aligned_alloc(size_t align, size_t n) {
    return no_memory("aligned_alloc") ? NULL : __libc_memalign(align, n);
}

void *mmap(void *at, size_t len, int prot, int flags, int fd, off_t offset) {
    return no_memory("mmap") ? MAP_FAILED : (void *)syscall(SYS_mmap, at, len, prot, flags, fd, offset);
}

void *mmap64(void *at, size_t len, int prot, int flags, int fd, off64_t offset) {
    return no_memory("mmap64") ? MAP_FAILED : (void *)syscall(SYS_mmap, at, len, prot, flags, fd, offset);
}

#endif

/* Calls on files. A failing write returns state->error. If state->error is 0, the call writes half of the data. */
#define DISK(ret, name, fd, args, types)                                                                                                              \
    ret name types {                                                                                                                                  \
        NEXT(#name, ret types);                                                                                                                       \
        if (fails_on(fd, true, #name)) {                                                                                                              \
            errno = error_of(EIO);                                                                                                                    \
            return -1;                                                                                                                                \
        }                                                                                                                                             \
        return next args;                                                                                                                             \
    }
#define DISK_WRITE(ret, name, args, types)                                                                                                            \
    ret name types {                                                                                                                                  \
        NEXT(#name, ret types);                                                                                                                       \
        if (fails_on(fd, true, #name)) {                                                                                                              \
            if (state->error) {                                                                                                                       \
                errno = state->error;                                                                                                                 \
                return -1;                                                                                                                            \
            }                                                                                                                                         \
            n /= 2;                                                                                                                                   \
        }                                                                                                                                             \
        return next args;                                                                                                                             \
    }

DISK_WRITE(ssize_t, pwrite, (fd, p, n, at), (int fd, const void *p, size_t n, off_t at))
DISK_WRITE(ssize_t, pwrite64, (fd, p, n, at), (int fd, const void *p, size_t n, off64_t at))
DISK(int, fsync, fd, (fd), (int fd))
DISK(int, fdatasync, fd, (fd), (int fd))
DISK(int, ftruncate, fd, (fd, len), (int fd, off_t len))
DISK(int, ftruncate64, fd, (fd, len), (int fd, off64_t len))

int rename(const char *from, const char *to);
int rename(const char *from, const char *to) {
    NEXT("rename", int(const char *, const char *));
    if (fails(FAULT_JOURNAL, "rename")) {
        errno = error_of(EIO);
        return -1;
    }
    return next(from, to);
}

int unlink(const char *path) {
    NEXT("unlink", int(const char *));
    if (fails(FAULT_JOURNAL, "unlink")) {
        errno = error_of(EIO);
        return -1;
    }
    return next(path);
}

/* Opening any file can fail because no descriptor is left (FAULT_LIMIT). Opening a file for writing can also fail because of the disk (FAULT_JOURNAL). */
static int open_any(int (*next)(const char *, int, ...), const char *name, const char *path, int flags, mode_t mode) {
    if (fails(FAULT_LIMIT, name)) {
        errno = EMFILE;
        return -1;
    }
    if (state && (flags & O_ACCMODE) != O_RDONLY && strncmp(path, "/dev/", 5) != 0 && fails(FAULT_JOURNAL, name)) {
        errno = error_of(EIO);
        return -1;
    }
    return next(path, flags, mode);
}

#define OPEN(name)                                                                                                                                    \
    int name(const char *path, int flags, ...) {                                                                                                      \
        NEXT(#name, int(const char *, int, ...));                                                                                                     \
        va_list ap;                                                                                                                                   \
        va_start(ap, flags);                                                                                                                          \
        const mode_t mode = flags & (O_CREAT | O_TMPFILE) ? va_arg(ap, mode_t) : 0;                                                                   \
        va_end(ap);                                                                                                                                   \
        return open_any(next, #name, path, flags, mode);                                                                                              \
    }
OPEN(open)
OPEN(open64)

/* Calls on connections. A failing call returns state->error. If state->error is 0, the call transfers one byte. In these tests, quorate and its libraries
 * transfer data only with these functions and write(). */
#define PEER(name, args, types)                                                                                                                       \
    ssize_t name types {                                                                                                                              \
        NEXT(#name, ssize_t types);                                                                                                                   \
        if (fails_on(fd, false, #name)) {                                                                                                             \
            if (state->error) {                                                                                                                       \
                errno = state->error;                                                                                                                 \
                return -1;                                                                                                                            \
            }                                                                                                                                         \
            n = n ? 1 : 0;                                                                                                                            \
        }                                                                                                                                             \
        return next args;                                                                                                                             \
    }

PEER(recv, (fd, p, n, flags), (int fd, void *p, size_t n, int flags))
PEER(send, (fd, p, n, flags), (int fd, const void *p, size_t n, int flags))
PEER(read, (fd, p, n), (int fd, void *p, size_t n))
/* Programs built with _FORTIFY_SOURCE call these functions instead of recv() and read(). glibc's bits/socket2.h and bits/unistd.h declare these functions
 * only with this option. */
ssize_t __recv_chk(int fd, void *p, size_t n, size_t size, int flags);
ssize_t __read_chk(int fd, void *p, size_t n, size_t size);
PEER(__recv_chk, (fd, p, n, size, flags), (int fd, void *p, size_t n, size_t size, int flags))
PEER(__read_chk, (fd, p, n, size), (int fd, void *p, size_t n, size_t size))

int connect(int fd, const struct sockaddr *to, socklen_t len) {
    NEXT("connect", int(int, const struct sockaddr *, socklen_t));
    if (fails_on(fd, false, "connect")) {
        errno = error_of(ECONNREFUSED);
        return -1;
    }
    return next(fd, to, len);
}

int pipe2(int fds[2], int flags) {
    NEXT("pipe2", int(int *, int));
    Dl_info by;
    if (fails(FAULT_LIMIT, "pipe2")) {
        errno = EMFILE;
        return -1;
    }
    const int rc = next(fds, flags);
    const bool own = dladdr(__builtin_return_address(0), &by) && by.dli_fname && strstr(by.dli_fname, "libuv");
    for (int i = 0; !rc && i < 2; i++)
        if (fds[i] < most_fds)
            own_pipe[fds[i]] = own;
    return rc;
}

int socket(int domain, int type, int protocol) {
    NEXT("socket", int(int, int, int));
    if (fails(FAULT_SOCKET, "socket")) {
        errno = error_of(EMFILE);
        return -1;
    }
    return next(domain, type, protocol);
}

/* Calls that fail when a limit of the user or the machine is reached. */
#define LIMITED(ret, name, failure, number, args, types)                                                                                              \
    ret name types {                                                                                                                                  \
        NEXT(#name, ret types);                                                                                                                       \
        if (fails(FAULT_LIMIT, #name)) {                                                                                                              \
            errno = number;                                                                                                                           \
            return failure;                                                                                                                           \
        }                                                                                                                                             \
        return next args;                                                                                                                             \
    }
LIMITED(int, epoll_create1, -1, EMFILE, (flags), (int flags))
LIMITED(int, eventfd, -1, EMFILE, (n, flags), (unsigned n, int flags))
LIMITED(pid_t, fork, -1, EAGAIN, (), (void))
LIMITED(int, pthread_create, EAGAIN, EAGAIN, (t, a, fn, ud), (pthread_t * t, const pthread_attr_t *a, void *(*fn)(void *), void *ud))

/* write() is used for files and for connections. */
ssize_t write(int fd, const void *p, size_t n) {
    NEXT("write", ssize_t(int, const void *, size_t));
    const bool disk = fails_on(fd, true, "write");
    if (disk || fails_on(fd, false, "write")) {
        if (state->error) {
            errno = state->error;
            return -1;
        }
        n = disk && n > 1 ? n / 2 : n ? 1 : 0;
    }
    return next(fd, p, n);
}
