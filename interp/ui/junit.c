#include "ui/junit.h"

#include "base/err.h"

#include <inttypes.h>
#include <string.h>

/* Makes control characters visible, because XML cannot contain most of them (XML 1.0, section 2.2). */
static void xml_add(struct buf *out, const char *s) {
    struct buf b = BUF_INIT;
    buf_add_visible(&b, s, strlen(s));
    for (size_t i = 0; i < b.len; i++) {
        static const char special[] = "&<>\"'";
        static const char *const words[] = {"&amp;", "&lt;", "&gt;", "&quot;", "&apos;"};
        const char *p = memchr(special, b.data[i], sizeof special - 1);
        if (p)
            buf_adds(out, words[p - special]);
        else
            buf_addc(out, b.data[i]);
    }
    buf_done(&b);
}

static void add_attribute(struct buf *out, const char *name, const char *value) {
    buf_printf(out, " %s=\"", name);
    xml_add(out, value);
    buf_addc(out, '"');
}

static bool is_present(struct junit_element e) {
    return e.message || val_len(e.lines);
}

static void add_element(struct buf *out, const char *tag, struct junit_element e) {
    if (!is_present(e))
        return;
    buf_printf(out, "      <%s", tag);
    if (e.message)
        add_attribute(out, "message", e.message);
    if (!val_len(e.lines)) {
        buf_adds(out, "/>\n");
        return;
    }
    for (size_t i = 0; i < val_len(e.lines); i++) {
        buf_addc(out, i ? '\n' : '>');
        xml_add(out, val_cstr(val_at(e.lines, i)));
    }
    buf_printf(out, "</%s>\n", tag);
}

static void add_case(struct buf *out, const struct junit_case *c) {
    buf_adds(out, "    <testcase");
    add_attribute(out, "classname", c->classname);
    add_attribute(out, "name", c->name);
    if (c->file) {
        add_attribute(out, "file", c->file);
        buf_printf(out, " line=\"%u\" time=\"%" PRId64 ".%03" PRId64 "\"", c->line, c->took_ms / 1000, c->took_ms % 1000);
    }
    if (!is_present(c->failure) && !is_present(c->skipped) && !is_present(c->system_out) && !is_present(c->system_err)) {
        buf_adds(out, "/>\n");
        return;
    }
    buf_adds(out, ">\n");
    add_element(out, "failure", c->failure);
    add_element(out, "skipped", c->skipped);
    add_element(out, "system-out", c->system_out);
    add_element(out, "system-err", c->system_err);
    buf_adds(out, "    </testcase>\n");
}

static void add_properties(struct buf *out, const struct val *properties) {
    buf_adds(out, "    <properties>");
    for (size_t i = 0; i < val_len(properties); i++) {
        const char *name = properties->map.pairs[i].key;
        buf_adds(out, "<property");
        add_attribute(out, "name", name);
        buf_printf(out, " value=\"%" PRId64 "\"/>", val_get_int(properties, name, 0));
    }
    buf_adds(out, "</properties>\n");
}

struct totals {
    size_t tests, failures, skipped;
};

static struct totals count_cases(const struct junit_suite *suites, size_t nsuites) {
    struct totals n = {0};
    for (size_t i = 0; i < nsuites; i++)
        for (size_t k = 0; k < suites[i].ncases; k++) {
            n.tests++;
            n.failures += is_present(suites[i].cases[k].failure);
            n.skipped += is_present(suites[i].cases[k].skipped);
        }
    return n;
}

static void add_suite(struct buf *out, const struct junit_suite *s) {
    const struct totals n = count_cases(s, 1);
    buf_adds(out, "  <testsuite");
    add_attribute(out, "name", s->name);
    buf_printf(out, " tests=\"%zu\" failures=\"%zu\"", n.tests, n.failures);
    if (s->counts_skipped)
        buf_printf(out, " skipped=\"%zu\"", n.skipped);
    buf_adds(out, ">\n");
    if (s->properties)
        add_properties(out, s->properties);
    for (size_t i = 0; i < s->ncases; i++)
        add_case(out, &s->cases[i]);
    buf_adds(out, "  </testsuite>\n");
}

void junit_print(const struct junit_suite *suites, size_t nsuites, struct buf *out) {
    const struct totals n = count_cases(suites, nsuites);
    buf_adds(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    buf_printf(out, "<testsuites tests=\"%zu\" failures=\"%zu\">\n", n.tests, n.failures);
    for (size_t i = 0; i < nsuites; i++)
        add_suite(out, &suites[i]);
    buf_adds(out, "</testsuites>\n");
}
