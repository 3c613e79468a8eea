/* crypto.h: decrypts keys with libcrypto and libsodium. quorate loads each library at its first use. */
#ifndef IO_CRYPTO_H
#define IO_CRYPTO_H

#include "base/arena.h"

struct bytes {
    const unsigned char *data;
    size_t len;
};

struct decrypted {
    struct bytes plain; /* in the arena. `data` is NULL after a failure */
    const char *why;    /* the reason for the failure */
    bool is_wrong_key;  /* the input has the right form, but the key or the password does not open it */
};

/* der: an EncryptedPrivateKeyInfo (RFC 5958) with PBES2 and PBKDF2 (RFC 8018). The result is its PrivateKeyInfo. */
struct decrypted crypto_decrypt_pkcs8(struct arena *a, struct bytes der, struct bytes password);
/* box: the authenticator and the ciphertext of NaCl's secretbox (https://nacl.cr.yp.to/secretbox.html). */
struct decrypted crypto_open_secretbox(struct arena *a, struct bytes box, struct bytes nonce, struct bytes key);

/* These two return the version of a library, or the package to install. */
const char *crypto_libcrypto_version(void);
const char *crypto_libsodium_version(void);

#endif
