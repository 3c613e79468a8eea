#include "io/crypto.h"

#include "io/linkage.h"

#include <openssl/pkcs12.h>
#include <sodium.h>

/* The functions block the event loop. This many rounds of PBKDF2 take about a second. */
static const long most_rounds = 2000000;
enum { most_bytes = 1 << 20 };

static const char no_libcrypto[] = "quorate cannot load libcrypto.so.3: install the package libssl3";
static const char no_libsodium[] = "quorate cannot load libsodium: install the package libsodium23 or libsodium26";

#define LIBCRYPTO_FUNCTIONS(X)                                                                                                   \
    X(d2i_X509_SIG) X(X509_SIG_get0) X(X509_SIG_free) X(OBJ_obj2nid) X(ASN1_TYPE_unpack_sequence) X(ASN1_INTEGER_get)            \
    X(PBE2PARAM_it) X(PBE2PARAM_free) X(PBKDF2PARAM_it) X(PBKDF2PARAM_free) X(PKCS8_decrypt) X(i2d_PKCS8_PRIV_KEY_INFO)          \
    X(PKCS8_PRIV_KEY_INFO_free) X(OpenSSL_version)
#define LIBSODIUM_FUNCTIONS(X) X(sodium_init) X(crypto_secretbox_open_easy) X(sodium_version_string)

#define DECLARE(name) typeof(&name) name;
struct libcrypto {
    LIBCRYPTO_FUNCTIONS(DECLARE)
};
struct libsodium {
    LIBSODIUM_FUNCTIONS(DECLARE)
};

#define LOAD(name) &&(l->name = LINKAGE_FUNCTION(handle, name)) != NULL

static bool load_libcrypto(struct libcrypto *l) {
    static const char *const files[] = {"libcrypto.so.3", NULL};
    void *handle = linkage_open(files);
    return handle LIBCRYPTO_FUNCTIONS(LOAD);
}

static bool load_libsodium(struct libsodium *l) {
    static const char *const files[] = {"libsodium.so.23", "libsodium.so.26", NULL};
    void *handle = linkage_open(files);
    return handle LIBSODIUM_FUNCTIONS(LOAD) && l->sodium_init() >= 0;
}

const char *crypto_libcrypto_version(void) {
    struct libcrypto l;
    return load_libcrypto(&l) ? l.OpenSSL_version(OPENSSL_VERSION_STRING) : no_libcrypto;
}

const char *crypto_libsodium_version(void) {
    struct libsodium l;
    return load_libsodium(&l) ? l.sodium_version_string() : no_libsodium;
}

/* Returns the rounds of PBKDF2, or -1 for another scheme. */
static long count_rounds(const struct libcrypto *l, const X509_SIG *sig) {
    const X509_ALGOR *scheme;
    l->X509_SIG_get0(sig, &scheme, NULL);
    if (l->OBJ_obj2nid(scheme->algorithm) != NID_pbes2)
        return -1;
    PBE2PARAM *pbes2 = l->ASN1_TYPE_unpack_sequence(l->PBE2PARAM_it(), scheme->parameter);
    PBKDF2PARAM *pbkdf2 = NULL;
    if (pbes2 && l->OBJ_obj2nid(pbes2->keyfunc->algorithm) == NID_id_pbkdf2)
        pbkdf2 = l->ASN1_TYPE_unpack_sequence(l->PBKDF2PARAM_it(), pbes2->keyfunc->parameter);
    const long rounds = pbkdf2 ? l->ASN1_INTEGER_get(pbkdf2->iter) : -1;
    l->PBKDF2PARAM_free(pbkdf2);
    l->PBE2PARAM_free(pbes2);
    return rounds;
}

static struct decrypted decrypt_key(struct arena *a, const struct libcrypto *l, const X509_SIG *sig, struct bytes password) {
    const long rounds = sig ? count_rounds(l, sig) : -1;
    if (rounds < 1)
        return (struct decrypted){.why = "this is not a PKCS #8 key that is encrypted with PBES2 and PBKDF2"};
    if (rounds > most_rounds)
        return (struct decrypted){.why = arena_printf(a, "the key has %ld rounds of PBKDF2, and the limit is %ld", rounds,
                                                      most_rounds)};
    PKCS8_PRIV_KEY_INFO *info = l->PKCS8_decrypt(sig, (const char *)password.data, (int)password.len);
    const int len = info ? l->i2d_PKCS8_PRIV_KEY_INFO(info, NULL) : 0;
    struct decrypted r = {.why = "the password does not open this key", .is_wrong_key = true};
    if (len > 0) {
        unsigned char *plain = arena_alloc(a, (size_t)len), *end = plain;
        l->i2d_PKCS8_PRIV_KEY_INFO(info, &end);
        r = (struct decrypted){.plain = {plain, (size_t)len}};
    }
    l->PKCS8_PRIV_KEY_INFO_free(info);
    return r;
}

struct decrypted crypto_decrypt_pkcs8(struct arena *a, struct bytes der, struct bytes password) {
    struct libcrypto l;
    if (!load_libcrypto(&l))
        return (struct decrypted){.why = no_libcrypto};
    if (der.len > most_bytes || password.len > most_bytes)
        return (struct decrypted){.why = "the key or its password is larger than 1 MiB"};
    X509_SIG *sig = l.d2i_X509_SIG(NULL, &der.data, (long)der.len);
    const struct decrypted r = decrypt_key(a, &l, sig, password);
    l.X509_SIG_free(sig);
    return r;
}

struct decrypted crypto_open_secretbox(struct arena *a, struct bytes box, struct bytes nonce, struct bytes key) {
    struct libsodium l;
    if (!load_libsodium(&l))
        return (struct decrypted){.why = no_libsodium};
    if (box.len < crypto_secretbox_MACBYTES || nonce.len != crypto_secretbox_NONCEBYTES || key.len != crypto_secretbox_KEYBYTES)
        return (struct decrypted){.why = "a secretbox has at least 16 bytes, its nonce 24 bytes, and its key 32 bytes"};
    unsigned char *plain = arena_alloc(a, box.len);
    if (l.crypto_secretbox_open_easy(plain, box.data, box.len, nonce.data, key.data) != 0)
        return (struct decrypted){.why = "the key does not open this secretbox", .is_wrong_key = true};
    return (struct decrypted){.plain = {plain, box.len - crypto_secretbox_MACBYTES}};
}
