#include "io/archive.h"

#include "io/linkage.h"

#include <archive.h>
#include <archive_entry.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

enum { max_names = 1000, max_member = 1 << 20, block = 64 << 10, tar_block = 512, tar_end = 2 * tar_block };

/* ---- libarchive and zlib, loaded at the first use ---- */

enum { gzip_window = 15 + 16 }; /* selects the gzip format with any window size (inflateInit2 in zlib.h) */

#define ARCHIVE_FUNCTIONS(X)                                                                                                           \
    X(archive_read_new) X(archive_read_support_filter_gzip) X(archive_read_support_format_tar) X(archive_read_support_format_zip)     \
    X(archive_read_open_filename) X(archive_read_next_header) X(archive_read_data) X(archive_entry_pathname) X(archive_error_string)   \
    X(archive_filter_bytes) X(archive_read_free) X(inflateInit2_) X(inflate) X(inflateReset) X(inflateEnd) X(archive_version_number) X(zlibVersion)

struct library {
#define X(name) typeof(&name) name;
    ARCHIVE_FUNCTIONS(X)
#undef X
};

/* dlsym searches the libraries that libarchive depends on, so dlsym also finds the functions of zlib (dlsym(3)). */
static bool load(struct library *l) {
    static const char *const files[] = {"libarchive.so.13", NULL};
    void *handle = linkage_open(files);
    if (!handle)
        return false;
#define X(name)                                                                                                                        \
    l->name = LINKAGE_FUNCTION(handle, name);                                                                                          \
    if (!l->name)                                                                                                                      \
        return false;
    ARCHIVE_FUNCTIONS(X)
#undef X
    return true;
}

const char *archive_library_version(struct arena *a) {
    struct library l;
    if (!load(&l))
        return NULL;
    const int n = l.archive_version_number();
    return arena_printf(a, "%d.%d.%d (zlib/%s)", n / 1000000, n / 1000 % 1000, n % 1000, l.zlibVersion());
}

/* ---- detecting the format ---- */

/* Whether the file begins like an encrypted OpenPGP message. A binary message begins with a packet for an encrypted session key (tag 1 or 3). The packet header
 * has the old or the new format (RFC 4880, sections 4.2 and 4.3). */
static bool is_openpgp(const unsigned char *p, size_t n) {
    static const char armour[] = "-----BEGIN PGP MESSAGE-----";
    if (n >= sizeof armour - 1 && !memcmp(p, armour, sizeof armour - 1))
        return true;
    return n > 2 && (p[0] == 0xc1 || p[0] == 0xc3 || (p[0] & 0xfc) == 0x84 || (p[0] & 0xfc) == 0x8c);
}

static const char *format_of(const unsigned char *p, size_t n) {
    if (is_openpgp(p, n))
        return "openpgp";
    if (n >= 2 && p[0] == 0x1f && p[1] == 0x8b)
        return "tar.gz";
    if (n >= 4 && !memcmp(p, "PK\3\4", 4))
        return "zip";
    return n >= 263 && !memcmp(p + 257, "ustar", 5) ? "tar" : "unknown";
}

static bool look(struct arena *a, const char *path, struct archive_report *r) {
    unsigned char head[512];
    struct stat st;
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    if (fd < 0 || fstat(fd, &st)) {
        r->why = arena_printf(a, "%s cannot be read: %s", path, strerror(errno));
    } else if (!S_ISREG(st.st_mode)) {
        r->why = arena_printf(a, "%s is %s", path, S_ISDIR(st.st_mode) ? "a folder" : "not a regular file");
    } else {
        const ssize_t n = read(fd, head, sizeof head);
        r->bytes = (uint64_t)st.st_size;
        if (n <= 0)
            r->why = n ? arena_printf(a, "%s cannot be read: %s", path, strerror(errno)) : arena_printf(a, "%s is empty", path);
        else
            r->format = format_of(head, (size_t)n);
    }
    if (fd >= 0)
        close(fd);
    return !r->why;
}

/* ---- reading ---- */

struct reading {
    const struct library *l;
    struct arena *arena;
    const char *path;
    struct archive *archive;
    struct archive_report *report;
    struct archive_member *members;
    size_t nmembers;
    char *data; /* buffer of `block` bytes */
    uint64_t end; /* end of the last file, as an offset in the uncompressed tar. In a complete archive, only blocks of zeros follow */
};

static bool fail(struct reading *r) {
    const char *said = r->l->archive_error_string(r->archive);
    r->report->why = arena_printf(r->arena, "quorate could not read %s to its end%s%s", r->path, said ? ": " : "", said ? said : "");
    return false;
}

static bool begin(struct reading *r) {
    r->archive = r->l->archive_read_new();
    r->l->archive_read_support_filter_gzip(r->archive);
    r->l->archive_read_support_format_tar(r->archive);
    r->l->archive_read_support_format_zip(r->archive);
    return r->l->archive_read_open_filename(r->archive, r->path, block) == ARCHIVE_OK || fail(r);
}

static const char *plain(const char *name) {
    while (name[0] == '.' && name[1] == '/')
        name += 2;
    return name;
}

static struct archive_member *wanted(const struct reading *r, const char *name) {
    for (size_t i = 0; i < r->nmembers; i++)
        if (!r->members[i].seen && !strcmp(plain(name), plain(r->members[i].name)))
            return &r->members[i];
    return NULL;
}

/* Reads the complete entry, because libarchive compares the checksum of a zip entry only at the end of its data (archive_read_format_zip_read_data). */
static bool read_entry(struct reading *r, struct archive_member *m) {
    char *text = m ? arena_alloc(r->arena, max_member + 1) : NULL;
    if (m)
        m->seen = true;
    size_t len = 0;
    for (;;) {
        const la_ssize_t n = r->l->archive_read_data(r->archive, r->data, block);
        if (n < 0)
            return fail(r);
        if (!n)
            break;
        if (m && len + (size_t)n <= max_member)
            memcpy(text + len, r->data, (size_t)n);
        len += (size_t)n;
    }
    if (m && len <= max_member) {
        text[len] = 0;
        m->text = text;
        m->len = len;
    }
    return true;
}

static bool read_entries(struct reading *r) {
    struct archive_report *p = r->report;
    struct archive_entry *e;
    int code;
    p->names = arena_array(r->arena, const char *, max_names);
    while ((code = r->l->archive_read_next_header(r->archive, &e)) == ARCHIVE_OK || code == ARCHIVE_WARN) {
        const char *name = r->l->archive_entry_pathname(e);
        if (!name)
            name = "?";
        p->entries++;
        if (p->nnames < max_names)
            p->names[p->nnames++] = arena_strndup(r->arena, name, strnlen(name, 4096));
        if (!read_entry(r, wanted(r, name)))
            return false;
        const uint64_t at = (uint64_t)r->l->archive_filter_bytes(r->archive, 0);
        r->end = (at + tar_block - 1) / tar_block * tar_block;
    }
    return code == ARCHIVE_EOF || fail(r);
}

/* Reads at most `max` bytes from the end of the file into r->data. Returns the number of bytes read. */
static size_t read_last(const struct reading *r, size_t max) {
    const size_t want = r->report->bytes < max ? (size_t)r->report->bytes : max;
    const int fd = open(r->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    const ssize_t n = fd < 0 ? -1 : pread(fd, r->data, want, (off_t)(r->report->bytes - want));
    if (fd >= 0)
        close(fd);
    return n < 0 ? 0 : (size_t)n;
}

/* Checks that a zip archive ends with its central directory. libarchive also accepts an archive without this directory, because libarchive can read zip
 * archives as a stream (archive_read_support_format_zip_streamable). */
static bool zip_ends_well(struct reading *r) {
    static const size_t fixed = 22; /* bytes of the "end of central directory record" without its comment (PKWARE's APPNOTE.TXT, 4.3.16) */
    const size_t n = read_last(r, block);
    const unsigned char *p = (const unsigned char *)r->data;
    for (size_t i = 0; i + fixed <= n; i++)
        if (!memcmp(p + i, "PK\5\6", 4) && i + fixed + p[i + 20] + ((size_t)p[i + 21] << 8) == n)
            return true;
    r->report->why = arena_printf(r->arena, "%s is damaged: it does not end with its list of files", r->path);
    return false;
}

/* Describes the part of the uncompressed tar that quorate has read so far. */
struct tail {
    uint64_t size, used; /* used: number of bytes up to the last byte that is not zero */
    z_stream z;
    char *out;           /* buffer of `block` bytes for uncompressed data */
    bool between;        /* a member of the gzip file has ended, and the next member has not begun */
};

static void tail_add(struct tail *t, const char *data, size_t n) {
    size_t last = n;
    while (last && !data[last - 1])
        last--;
    t->used = last ? t->size + last : t->used;
    t->size += n;
}

/* Decompresses the next n bytes of a gzip file. Returns false if the data is damaged. A gzip file can have several members (RFC 1952, section 2.2). zlib
 * verifies the checksum and the size of each member (inflate in zlib.h). libarchive verifies neither value, and ignores extra data after the last member
 * (consume_trailer and gzip_filter_read in archive_read_support_filter_gzip.c, 3.6 to 3.8). */
static bool gzip_add(const struct library *l, struct tail *t, const char *data, size_t n) {
    t->z.next_in = (Bytef *)(uintptr_t)data;
    t->z.avail_in = (unsigned)n;
    do {
        if (t->between)
            l->inflateReset(&t->z);
        t->z.next_out = (Bytef *)t->out;
        t->z.avail_out = block;
        const int code = l->inflate(&t->z, Z_NO_FLUSH);
        if (code == Z_MEM_ERROR)
            mem_none();
        if (code != Z_OK && code != Z_STREAM_END && code != Z_BUF_ERROR)
            return false;
        t->between = code == Z_STREAM_END;
        tail_add(t, t->out, block - t->z.avail_out);
    } while (t->z.avail_in || (!t->z.avail_out && !t->between));
    return true;
}

/* Checks that a tar archive ends with two blocks of zeros, and with nothing after them. libarchive also accepts an archive without these blocks
 * (tar_read_header in archive_read_support_format_tar.c). An archive can lack these blocks if a pipe broke between two files. */
static bool tar_ends_well(struct reading *r) {
    const bool gzip = !strcmp(r->report->format, "tar.gz");
    struct tail t = {.out = arena_alloc(r->arena, block)};
    const int fd = open(r->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    ssize_t n = fd < 0 ? -1 : 0;
    bool fine = true;
    if (r->l->inflateInit2_(&t.z, gzip_window, "1", sizeof t.z) != Z_OK)
        mem_none();
    while (fine && fd >= 0 && (n = read(fd, r->data, block)) > 0)
        if (gzip)
            fine = gzip_add(r->l, &t, r->data, (size_t)n);
        else
            tail_add(&t, r->data, (size_t)n);
    if (n < 0)
        r->report->why = arena_printf(r->arena, "%s cannot be read: %s", r->path, strerror(errno));
    else if (!fine)
        r->report->why = arena_printf(r->arena, "%s is damaged: a checksum is wrong, or the file has extra data at the end", r->path);
    else if ((gzip && !t.between) || t.size < r->end + tar_end)
        r->report->why = arena_printf(r->arena, "%s is incomplete: the end of the archive is missing", r->path);
    else if (t.used > r->end)
        r->report->why = arena_printf(r->arena, "%s is damaged: it has extra data after its end", r->path);
    r->l->inflateEnd(&t.z);
    if (fd >= 0)
        close(fd);
    return !r->report->why;
}

void archive_read(struct arena *a, const char *path, struct archive_member *members, size_t n, struct archive_report *ret) {
    struct library l;
    *ret = (struct archive_report){.format = "unknown"};
    if (!look(a, path, ret))
        return;
    if (!strcmp(ret->format, "openpgp")) {
        ret->whole = true;
        return;
    }
    if (!strcmp(ret->format, "unknown")) {
        ret->why = arena_printf(a, "quorate does not recognize %s as a tar, zip or encrypted archive", path);
        return;
    }
    if (!load(&l)) {
        ret->why = ARCHIVE_LIBRARY_MISSING;
        return;
    }
    struct reading r = {.l = &l, .arena = a, .path = path, .report = ret, .members = members, .nmembers = n, .data = arena_alloc(a, block)};
    const bool read = begin(&r) && read_entries(&r);
    l.archive_read_free(r.archive);
    ret->whole = read && (strcmp(ret->format, "zip") ? tar_ends_well(&r) : zip_ends_well(&r));
}
