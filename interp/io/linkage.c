#include "io/linkage.h"

#include <stddef.h>

#ifdef QUORATE_PORTABLE

#include <nss.h>
#include <unistd.h>

const char linkage_name[] = "static";

/* Even a static glibc loads the shared modules that /etc/nsswitch.conf names (nsswitch.conf(5)). A module of another glibc version can crash the program. So
 * use only "files" and "dns", which are part of glibc itself (seen with glibc 2.36). */
__attribute__((constructor)) static void limit_name_services(void) {
    __nss_configure_lookup("hosts", "files dns");
    __nss_configure_lookup("services", "files");
    __nss_configure_lookup("passwd", "files");
    __nss_configure_lookup("group", "files");
}

void *linkage_open(const char *const *files) {
    static char handle;
    (void)files;
    return &handle;
}

/* The path of the CA bundle depends on the distribution (https://github.com/golang/go/blob/master/src/crypto/x509/root_linux.go). */
struct ca_paths linkage_find_ca(void) {
    static const char *const files[] = {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
                                        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem", NULL};
    const char *const *file = files;
    while (*file && access(*file, R_OK) != 0)
        file++;
    return (struct ca_paths){.file = *file, .folder = "/etc/ssl/certs"};
}

#else

const char linkage_name[] = "dynamic";

void *linkage_open(const char *const *files) {
    void *handle = NULL;
    for (; !handle && *files; files++)
        handle = dlopen(*files, RTLD_NOW | RTLD_LOCAL);
    return handle;
}

struct ca_paths linkage_find_ca(void) {
    return (struct ca_paths){0};
}

#endif
