/* quorate must mask a secret in any encoding and inside any text, even if the text arrives in pieces. */
#include "base/redact.h"

#include "base/redact_scan.h"
#include "value/json.h"
#include "value/redacted.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

struct kit {
    struct arena *a;
    struct buf out;
    uint64_t seed;
};

static int setup(void **state) {
    struct kit *k = calloc(1, sizeof *k);
    k->a = arena_new();
    buf_init(&k->out, 0);
    const char *seed = getenv("SEED");
    k->seed = seed ? strtoull(seed, NULL, 10) : 20260301;
    *state = k;
    return 0;
}

static int teardown(void **state) {
    struct kit *k = *state;
    redact_wipe();
    buf_done(&k->out);
    arena_free(k->a);
    free(k);
    return 0;
}

static void secret(const char *s) {
    const char *why;
    if (!redact_add(s, strlen(s), &why))
        fail_msg("%s: %s", s, why);
}

static const char *masked(struct kit *k, const char *s) {
    buf_clear(&k->out);
    redact_text(s, strlen(s), &k->out);
    return k->out.data;
}

static uint32_t roll(struct kit *k, uint32_t n) {
    k->seed = k->seed * 6364136223846793005u + 1442695040888963407u;
    return n ? (uint32_t)(k->seed >> 33) % n : 0;
}

/* ---- encodings ---- */

static void secrets_with_an_escape_character_are_found(void **state) {
    struct kit *k = *state;
    secret("long\x1bsecret");
    static const char *const texts[] = {"long\x1bsecret", "$'long\\Esecret'", "$'long\\esecret'", "$'long\\033secret'", "long\\u001bsecret"}; /* \E: see bash(1) */
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        assert_null(strstr(masked(k, texts[i]), "secret"));
        assert_non_null(strstr(masked(k, texts[i]), "***"));
    }
}

static void secrets_are_found_in_every_encoding(void **state) {
    struct kit *k = *state;
    secret("p\xc3\xa4ss w\"ord'$<&>\\");
    static const char *const cases[][2] = {
        {"it is p\xc3\xa4ss w\"ord'$<&>\\!", "it is ***!"},
        {"cMOkc3MgdyJvcmQnJDwmPlw=", "***"},                                              /* base64 */
        {"YWRtaW46cMOkc3Mgdyjvcmqn", "YWRtaW46cMOkc3Mgdyjvcmqn"},                          /* not the secret */
        {"Authorization: Basic YWRtaW46cMOkc3MgdyJvcmQnJDwmPlw=", "Authorization: Basic YWRtaW46***"}, /* base64 of admin:SECRET */
        {"?p=p%C3%A4ss%20w%22ord%27%24%3C%26%3E%5C&x", "?p=***&x"},                        /* URL, all special characters */
        {"?p=p%c3%a4ss+w%22ord'$%3c&%3e%5c", "?p=***"},                                    /* HTML form with only some special characters escaped */
        {"%70%C3%A4%73%73%20%77%22%6F%72%64%27%24%3C%26%3E%5C", "***"},                    /* URL in which even the letters are escaped */
        {"%2570%25C3%25A4ss%2520w%2522ord%2527%2524%253C%2526%253E%255C", "***"},          /* URL, encoded twice */
        {"{\"p\":\"p\xc3\xa4ss w\\\"ord'$<&>\\\\\"}", "{\"p\":\"***\"}"},                  /* JSON */
        {"{\"p\":\"p\\u00e4ss w\\\"ord'$\\u003c\\u0026\\u003e\\\\\"}", "{\"p\":\"***\"}"}, /* JSON, <&> escaped (https://pkg.go.dev/encoding/json#Marshal) */
        {"{\\\"p\\\":\\\"p\xc3\xa4ss w\\\\\\\"ord'$<&>\\\\\\\\\\\"}", "{\\\"p\\\":\\\"***\\\"}"}, /* JSON inside a string of JSON */
        {"?filters=%7B%22p%22%3A%22p%C3%A4ss%20w%5C%22ord%27%24%3C%26%3E%5C%5C%22%7D", "?filters=%7B%22p%22%3A%22***%22%7D"}, /* JSON in a URL */
        {"{&quot;p&quot;:&quot;p\xc3\xa4ss w\\&quot;ord&#x27;$&lt;&amp;&gt;\\\\&quot;}", "{&quot;p&quot;:&quot;***&quot;}"}, /* JSON inside HTML */
        {"X-Registry-Auth: eyJwIjoicMOkc3Mgd1wib3JkJyRcdTAwM2NcdTAwMjZcdTAwM2VcXCJ9", "X-Registry-Auth: eyJwIjoi***J9"}, /* JSON in base64, <&> escaped */
        {"X-Registry-Auth: eyJwIjoicMOkc3Mgd1wib3JkJyQ8Jj5cXCJ9", "X-Registry-Auth: eyJwIjoi***J9"}, /* JSON in base64, <&> not escaped */
        {"'p\xc3\xa4ss w\"ord'\\''$<&>\\'", "'***'"},                                      /* quoted for a shell, in five ways */
        {"'p\xc3\xa4ss w\"ord'\"'\"'$<&>\\'", "'***'"},
        {"\"p\xc3\xa4ss w\\\"ord'\\$<&>\\\\\"", "\"***\""},
        {"p\xc3\xa4ss\\ w\\\"ord\\'\\$\\<\\&\\>\\\\ x", "*** x"},
        {"$'p\\303\\244ss w\"ord\\'$<&>\\\\'", "$'***'"},
        {"'p\xc3\xa4ss w\"ord''$<&>\\'", "'***'"},                                         /* quoted for YAML */
        {"p\xc3\xa4ss w&quot;ord&#39;$&lt;&amp;&gt;\\", "***"},                            /* XML */
        {"70c3a473732077226f726427243c263e5c", "***"},
        {"70C3A473732077226F726427243C263E5C", "***"},
        {"00000000: 70c3 a473 7320 7722 6f72 6427 243c 263e  p..ss w\"ord'$<&>", "00000000: 70c3 a473 7320 7722 6f72 6427 243c 263e  p..ss w\"ord'$<&>"}, /* incomplete */
        {" 70 c3 a4 73 73 20 77 22 6f 72 64 27 24 3c 26 3e 5c 0a", " *** 0a"},           /* format of od(1) */
        {"00  70 c3 a4 73 73 20 77 22  6f 72 64 27 24 3c 26 3e  5c", "00  ***"},         /* format of hexdump(1) */
        {"SHA=70:C3:A4:73:73:20:77:22:6F:72:64:27:24:3C:26:3E:5C:00", "SHA=***:00"},
        {"p\\xc3\\xa4ss w\\x22ord'$<&>\\x5c", "***"},                                      /* quorate's own escapes */
        {"p\xc3\xa4ss word", "p\xc3\xa4ss word"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(masked(k, cases[i][0]), cases[i][1]);
}

static void text_beside_a_secret_is_kept_and_adjacent_secrets_are_masked_once(void **state) {
    struct kit *k = *state;
    secret("hunter2");
    secret("hunter22");
    secret("2wood");
    assert_string_equal(masked(k, "xhunter2x hunter22x hunter hunter2hunter2 hunter2wood"), "x***x ***x hunter *** ***");
    assert_string_equal(masked(k, "HUNTER2 hunter 2"), "HUNTER2 hunter 2");
    assert_string_equal(masked(k, ""), "");
}

static void secrets_with_a_limit_leave_space_for_other_secrets(void **state) {
    struct kit *k = *state;
    const char *why;
    char text[64];
    assert_false(redact_add_limited("FAILED", 6, &why));
    assert_non_null(strstr(why, "8 bytes"));
    assert_string_equal(masked(k, "it has FAILED"), "it has FAILED");
    size_t taken = 0;
    for (int i = 0; i < 5000; i++)
        taken += redact_add_limited(text, (size_t)snprintf(text, sizeof text, "hook-secret-%05d", i), &why);
    assert_int_equal(taken, 1024);
    assert_false(redact_add_limited("hook-secret-00000", 17, &why)); /* the result must not reveal that a secret is already known */
    for (int i = 0; i < 1000; i++)
        assert_true(redact_add(text, (size_t)snprintf(text, sizeof text, "SWMTKN-1-%05d", i), &why));
    assert_string_equal(masked(k, "hook-secret-00000 SWMTKN-1-00999"), "*** ***");
}

static void only_a_secret_with_several_lines_counts_twice(void **state) {
    (void)state;
    static char text[17 << 10];
    const char *why;
    memset(text, 'x', sizeof text);
    text[100] = '\n';
    assert_false(redact_add_limited(text, sizeof text, &why));
    text[100] = 'x';
    assert_true(redact_add_limited(text, sizeof text, &why));
}

static void without_secrets_the_text_stays_unchanged(void **state) {
    struct kit *k = *state;
    const char *text = "100% of \\u0041 + &amp; a+b";
    assert_false(redact_any());
    assert_string_equal(masked(k, text), text);
    assert_ptr_equal(redact_str(k->a, text), text);
    secret("hunter2");
    assert_string_equal(masked(k, text), text);
    assert_ptr_equal(redact_str(k->a, text), text);
    assert_string_equal(redact_str(k->a, "a hunter2"), "a ***");
    redact_wipe();
    assert_string_equal(masked(k, "hunter2"), "hunter2");
}

static void a_secret_that_cannot_be_masked_is_refused(void **state) {
    (void)state;
    const char *why;
    static char large[REDACT_MAX + 1];
    assert_false(redact_add("abc", 3, &why));
    assert_string_equal(why, "a secret must have at least 4 bytes, because hiding a shorter secret would hide much of the log");
    assert_false(redact_add(" abc\n", 5, &why));
    assert_false(redact_add("", 0, &why));
    memset(large, 'x', sizeof large);
    assert_false(redact_add(large, sizeof large, &why));
    assert_non_null(strstr(why, "32 KiB"));
    assert_false(redact_any());
    for (int i = 0; i < 5; i++) { /* the fifth secret exceeds the limit for the size of all secrets */
        large[0] = (char)('a' + i);
        assert_int_equal(redact_add(large, REDACT_MAX, &why), i < 4);
    }
    assert_non_null(strstr(why, "at most 4096 secrets"));
    for (int i = 0; i < 100; i++) /* a known secret needs no more space */
        assert_true(redact_add(large, 0, &why) || redact_add((large[0] = 'a', large), REDACT_MAX, &why));
}

static void each_line_of_a_multiline_secret_is_a_secret(void **state) {
    struct kit *k = *state;
    secret("-----BEGIN KEY-----\nMIIEvQIBADANBgkq\r\nhkiG9w0BAQEFAASC\n-----END KEY-----\n");
    assert_string_equal(masked(k, "node | hkiG9w0BAQEFAASC"), "node | ***");
    assert_string_equal(masked(k, "MIIEvQIBADANBgkq\\nhkiG"), "***\\nhkiG");
    assert_string_equal(masked(k, "-----BEGIN KEY-----"), "-----BEGIN KEY-----");
    assert_string_equal(masked(k, "-----BEGIN KEY-----\\nMIIEvQIBADANBgkq\\r\\nhkiG9w0BAQEFAASC\\n-----END KEY-----"), "***");
}

static void a_line_that_is_also_a_separate_secret_is_masked_in_all_encodings(void **state) {
    struct kit *k = *state;
    secret("first line of a note\ncorrect-horse-battery\n");
    assert_string_equal(masked(k, "correct-horse-battery"), "***");
    secret("correct-horse-battery");
    assert_string_equal(masked(k, "x 636f72726563742d686f7273652d62617474657279"), "x ***");
}

/* ---- values ---- */

static void masked_json_is_valid_json_with_any_secret(void **state) {
    struct kit *k = *state;
    static const char *const secrets[] = {"\":\"a", "true", "1234", "\\\\\\\\", "{\"a\"", "\"}],\"", "null", "    "};
    static const char doc[] = "{\"a\":\"x\\\":\\\"ay\",\"true\":true,\"n\":1234,\"m\":51234,\"b\\\\\\\\\\\\\\\\\":[\"{\\\"a\\\"\",null],\"tru***\":\"true\",\"trtrue\":2}";
    for (size_t i = 0; i < sizeof secrets / sizeof *secrets; i++) {
        const char *why;
        (void)redact_add(secrets[i], strlen(secrets[i]), &why);
    }
    const struct val *v, *back;
    struct err *err = err_new(k->a);
    assert_true(json_parse(k->a, "doc", doc, strlen(doc), &v, err));
    json_print(redacted(k->a, v), JSON_COMPACT, &k->out);
    assert_true(json_parse(k->a, "doc", k->out.data, k->out.len, &back, err));
    assert_int_equal(val_len(back), val_len(v));
    assert_string_equal(k->out.data, "{\"a\":\"x***y\",\"***\":true,\"n\":\"***\",\"m\":51234,\"b***\":[\"***\",null],\"tru***\":\"***\",\"tr***\":2}");
}

static void masked_keys_of_a_map_stay_different(void **state) {
    struct kit *k = *state;
    secret("alpha");
    secret("omega");
    struct val *m = val_map_new(k->a);
    val_map_set(k->a, m, "alpha", val_int(k->a, 1));
    val_map_set(k->a, m, "omega", val_int(k->a, 2));
    json_print(redacted(k->a, m), JSON_COMPACT, &k->out);
    assert_string_equal(k->out.data, "{\"***\":1,\"***#2\":2}");
    val_map_set(k->a, m, "***", val_int(k->a, 3));
    buf_clear(&k->out);
    json_print(redacted(k->a, m), JSON_COMPACT, &k->out);
    assert_string_equal(k->out.data, "{\"***#2\":1,\"***#3\":2,\"***\":3}");
}

static void a_text_is_masked_before_it_is_cut(void **state) {
    struct kit *k = *state;
    secret("correct horse battery staple");
    val_show(val_str(k->a, "it is correct horse battery staple"), &k->out, 14);
    assert_string_equal(k->out.data, "it is ***");
    struct val *m = val_map_new(k->a);
    val_map_set(k->a, m, "correct horse battery staple", val_int(k->a, 1));
    buf_clear(&k->out);
    val_show(m, &k->out, 14);
    assert_string_equal(k->out.data, "{***: 1}");
}

/* ---- random ---- */

static const char *form_of(struct kit *k, const char *s, size_t len, int kind) {
    struct buf b = BUF_INIT, t = BUF_INIT;
    static const char alphabet[2][65] = {"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"};
    const bool upper = roll(k, 2);
    if (kind == 1 || kind == 2) { /* base64 with other bytes before and after the secret */
        for (uint32_t i = roll(k, 7); i; i--)
            buf_addc(&t, (char)(1 + roll(k, 255)));
        buf_add(&t, s, len);
        for (uint32_t i = roll(k, 4); i; i--)
            buf_addc(&t, (char)(1 + roll(k, 255)));
        for (size_t i = 0; i < t.len; i += 3) {
            const uint32_t v = (uint32_t)(unsigned char)t.data[i] << 16 | (i + 1 < t.len ? (uint32_t)(unsigned char)t.data[i + 1] << 8 : 0) |
                               (i + 2 < t.len ? (unsigned char)t.data[i + 2] : 0);
            for (size_t c = 0; c < 4; c++)
                if (c <= t.len - i)
                    buf_addc(&b, alphabet[kind - 1][v >> (18 - 6 * c) & 63]);
                else if (kind == 1)
                    buf_addc(&b, '=');
        }
    } else if (kind == 3) { /* URL */
        const uint32_t often = roll(k, 4);
        for (size_t i = 0; i < len; i++)
            if (s[i] == ' ' && upper)
                buf_addc(&b, '+');
            else if ((unsigned char)s[i] <= ' ' || strchr("%+&=#?", s[i]) || !roll(k, often + 1) || (unsigned char)s[i] > 126)
                buf_printf(&b, roll(k, 2) ? "%%%02X" : "%%%02x", (unsigned)(unsigned char)s[i]);
            else
                buf_addc(&b, s[i]);
    } else if (kind == 4) { /* JSON as quorate prints it, or with \u escapes */
        json_print(val_strn(k->a, s, len), JSON_COMPACT, &t);
        for (size_t i = 1; i + 1 < t.len; i++)
            if (upper && strchr("<>&'abc", t.data[i]) && t.data[i - 1] != '\\')
                buf_printf(&b, "\\u%04x", (unsigned)t.data[i]);
            else
                buf_addc(&b, t.data[i]);
    } else if (kind == 5) { /* single quotes of a shell */
        for (size_t i = 0; i < len; i++)
            buf_adds(&b, s[i] == '\'' ? upper ? "'\\''" : "'\"'\"'" : (char[]){s[i], 0});
    } else if (kind == 6) { /* double quotes of a shell */
        for (size_t i = 0; i < len; i++) {
            if (strchr("\"\\$`", s[i]))
                buf_addc(&b, '\\');
            buf_addc(&b, s[i]);
        }
    } else if (kind == 7) {
        for (size_t i = 0; i < len; i++)
            buf_printf(&b, upper ? "%02X" : "%02x", (unsigned)(unsigned char)s[i]);
    } else if (kind == 8) { /* hexadecimal dumps */
        const size_t group = 1 + roll(k, 3), wide = 1 + roll(k, 8);
        const char gap = roll(k, 2) ? ':' : ' ';
        for (size_t i = 0; i < len; i++) {
            for (size_t n = i && i % group == 0 ? 1 + (i % wide == 0) : 0; n; n--)
                buf_addc(&b, gap);
            buf_printf(&b, upper ? "%02X" : "%02x", (unsigned)(unsigned char)s[i]);
        }
    } else {
        buf_add(&b, s, len);
    }
    const char *form = arena_strndup(k->a, b.data, b.len);
    buf_done(&b);
    buf_done(&t);
    return form;
}
enum { kinds = 9 };

static const char *random_secret(struct kit *k) {
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789\"'\\$`%+&<>=/ \t-_.:{}\xc3\xa4";
    const size_t len = 6 + roll(k, 40);
    char *s = arena_alloc(k->a, len + 1);
    for (size_t i = 0; i < len; i++)
        s[i] = i == 0 || i + 1 == len ? letters[roll(k, 62)] : letters[roll(k, sizeof letters - 1 - 2)];
    return s;
}

static void noise(struct kit *k, struct buf *b, size_t max) {
    static const char letters[] = "abcdefgh %+\\\"'&;=/xXuU0123456789-_.:{}[]\n\t";
    for (size_t n = roll(k, (uint32_t)max + 1); n; n--)
        buf_addc(b, letters[roll(k, sizeof letters - 1)]);
}

static void random_secrets_are_found_in_random_encodings_at_random_places(void **state) {
    struct kit *k = *state;
    printf("# seed %llu\n", (unsigned long long)k->seed);
    for (int round = 0; round < 300; round++) {
        redact_wipe();
        const char *s[4] = {""};
        const size_t n = 1 + roll(k, 4);
        for (size_t i = 0; i < n; i++)
            secret(s[i] = random_secret(k));
        for (int kind = 0; kind < kinds; kind++) {
            const char *x = s[roll(k, (uint32_t)n)], *form = form_of(k, x, strlen(x), kind);
            struct buf text = BUF_INIT;
            const bool alone = kind == 1 || kind == 2; /* in base64, the characters of the other bytes stay visible */
            noise(k, &text, 60);
            buf_addc(&text, '|');
            const size_t from = text.len;
            buf_adds(&text, form);
            const size_t behind = text.len;
            buf_addc(&text, '|');
            noise(k, &text, 60);
            buf_clear(&k->out);
            redact_text(text.data, text.len, &k->out);
            if (strstr(k->out.data, x) || (!alone && strstr(k->out.data, form)) || !strstr(k->out.data, "***"))
                fail_msg("round %d, kind %d: <%s> as <%s> in <%s> gives <%s>", round, kind, x, form, text.data, k->out.data);
            if (!redact_found(text.data + from, behind - from))
                fail_msg("round %d, kind %d: <%s> is not found by itself", round, kind, form);
            /* the result must not contain any secret */
            assert_false(redact_found(k->out.data, k->out.len));
            buf_done(&text);
        }
        arena_clear(k->a);
    }
}

/* Masks a stream in pieces, like process.c and attach.c. The test holds back the end of each piece, and masks it together with the next piece. */
static void a_stream_in_pieces_of_any_size_reveals_no_secret(void **state) {
    struct kit *k = *state;
    printf("# seed %llu\n", (unsigned long long)k->seed);
    for (int round = 0; round < 300; round++) {
        redact_wipe();
        const char *x = random_secret(k);
        secret(x);
        struct buf text = BUF_INIT, held = BUF_INIT, pieces = BUF_INIT, whole = BUF_INIT;
        for (int i = 0; i < 6; i++) {
            noise(k, &text, 30);
            buf_addc(&text, '|');
            buf_adds(&text, form_of(k, x, strlen(x), (int)roll(k, kinds)));
            buf_addc(&text, '|');
        }
        for (size_t at = 0; at < text.len;) {
            size_t n = 1 + roll(k, 40);
            n = n < text.len - at ? n : text.len - at;
            buf_add(&held, text.data + at, n);
            at += n;
            const size_t tail = at == text.len ? 0 : redact_tail(held.data, held.len);
            assert_true(tail <= held.len && tail <= 6 * redact_longest() + 16 + 1);
            redact_text(held.data, held.len - tail, &pieces);
            char *rest = arena_strndup(k->a, held.data + held.len - tail, tail);
            buf_clear(&held);
            buf_add(&held, rest, tail);
        }
        redact_text(text.data, text.len, &whole);
        if (strcmp(pieces.data, whole.data))
            fail_msg("round %d: <%s> in <%s>\nwhole  %s\npieces %s", round, x, text.data, whole.data, pieces.data);
        buf_done(&text);
        buf_done(&held);
        buf_done(&pieces);
        buf_done(&whole);
        arena_clear(k->a);
    }
}

static void a_text_can_be_cut_inside_a_secret_without_revealing_it(void **state) {
    (void)state;
    secret("hunter2hunter3");
    static const char text[] = "it is hunter2hunter3";
    for (size_t len = 7; len < sizeof text - 1; len++)
        assert_in_range(len - redact_tail(text, len), 5, 6);
    assert_int_equal(redact_tail("\"it is\"", 7), 0);
    static const char json[] = "p=\\u0068\\u0075";
    for (size_t len = 3; len < sizeof json - 1; len++)
        assert_in_range(len - redact_tail(json, len), 1, 2);
}

/* These texts make a naive search take quadratic time. The time limit is generous, because a quadratic search would take minutes. */
static void the_time_grows_linearly_with_the_text(void **state) {
    struct kit *k = *state;
    char s[2001] = "";
    memset(s, 'a', 2000);
    s[1999] = 'b';
    secret(s);
    for (int i = 0; i < 50; i++) {
        char one[40];
        snprintf(one, sizeof one, "aaaaaaaaaaaaaaaaaaaaaaa%dab", i);
        secret(one);
    }
    const size_t len = 8 << 20;
    char *text = mem_alloc(len);
    memset(text, 'a', len);
    const clock_t start = clock();
    buf_clear(&k->out);
    redact_text(text, len, &k->out);
    assert_int_equal(k->out.len, len);
    assert_true(redact_tail(text, len) >= 1999);
    assert_true(clock() - start < 20 * CLOCKS_PER_SEC);
    free(text);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void) {
    const struct CMUnitTest tests[] = {
        TEST(secrets_are_found_in_every_encoding),
        TEST(secrets_with_an_escape_character_are_found),
        TEST(text_beside_a_secret_is_kept_and_adjacent_secrets_are_masked_once),
        TEST(secrets_with_a_limit_leave_space_for_other_secrets),
        TEST(only_a_secret_with_several_lines_counts_twice),
        TEST(without_secrets_the_text_stays_unchanged),
        TEST(a_secret_that_cannot_be_masked_is_refused),
        TEST(each_line_of_a_multiline_secret_is_a_secret),
        TEST(a_line_that_is_also_a_separate_secret_is_masked_in_all_encodings),
        TEST(masked_json_is_valid_json_with_any_secret),
        TEST(masked_keys_of_a_map_stay_different),
        TEST(a_text_is_masked_before_it_is_cut),
        TEST(random_secrets_are_found_in_random_encodings_at_random_places),
        TEST(a_stream_in_pieces_of_any_size_reveals_no_secret),
        TEST(a_text_can_be_cut_inside_a_secret_without_revealing_it),
        TEST(the_time_grows_linearly_with_the_text),
    };
    return cmocka_run_group_tests_name("redact", tests, NULL, NULL);
}
