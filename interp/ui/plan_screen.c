#include "ui/plan_screen.h"

#include "base/exits.h"
#include "base/redact.h"
#include "plan/attest.h"
#include "plan/explore.h"
#include "ui/para.h"
#include "ui/plan_steps.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

enum { label_column = 9, verb_width = 8, narrow = 60 /* on a terminal narrower than `narrow`, verbs have no separate column */ };

const char *names_text(struct arena *a, const struct val *map) {
    const size_t n = val_len(map);
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < n; i++)
        buf_printf(&b, "%s%s", !i ? "" : i + 1 < n ? ", " : " and ", map->map.pairs[i].key);
    const char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}

const char *duration_text(struct arena *a, int64_t ms) {
    const long long s = (ms + 500) / 1000, h = s / 3600, m = s / 60 % 60;
    if (s < 60)
        return arena_printf(a, "%lld s", s);
    if (h)
        return m ? arena_printf(a, "%lld h %lld min", h, m) : arena_printf(a, "%lld h", h);
    return s % 60 ? arena_printf(a, "%lld min %lld s", m, s % 60) : arena_printf(a, "%lld min", m);
}

/* ---- now and after ---- */

static bool may_change(const struct plan_step *steps, size_t n, const char *part) {
    for (size_t i = 0; i < n; i++)
        if (plan_step_may_change(&steps[i], part))
            return true;
    return false;
}

const char *label_picture(struct arena *a, const char *part, const char *text) {
    const size_t first_word = strcspn(text, " :"); /* compare a whole word, because a node can have a name such as "dtr1" */
    if (!part || (first_word == strlen(part) && !strncasecmp(part, text, first_word)))
        return text;
    return arena_printf(a, "%s: %s", part, text);
}

static void print_picture(const char *label, const char *part, const char *text, struct style s, struct buf *out) {
    struct arena *a = arena_new();
    struct para p;
    para_begin(&p, out, s, 2, label_column);
    para_add(&p, LOOK_BOLD, label);
    para_column(&p, label_column);
    para_add(&p, LOOK_PLAIN, label_picture(a, part, text));
    para_end(&p);
    arena_free(a);
}

static void print_before(const struct plan_words *w, struct style s, struct buf *out) {
    const char *label = "now";
    for (size_t i = 0; i < w->npictures; i++)
        if (w->pictures[i].before) {
            print_picture(label, w->npictures > 1 ? w->pictures[i].part : NULL, w->pictures[i].before, s, out);
            label = "";
        }
}

static void print_after(const struct plan_words *w, const struct plan_step *steps, size_t n, struct style s, struct buf *out) {
    const char *label = "after";
    struct buf later = BUF_INIT;
    for (size_t i = 0; i < w->npictures; i++) {
        const struct picture *pic = &w->pictures[i];
        if (may_change(steps, n, pic->part)) {
            buf_printf(&later, "%s%s", later.len ? ", " : "", pic->part);
        } else if (pic->after) {
            print_picture(label, w->npictures > 1 ? pic->part : NULL, pic->before && !strcmp(pic->before, pic->after) ? "the same" : pic->after, s, out);
            label = "";
        }
    }
    if (later.len)
        print_picture(label, w->npictures > 1 ? later.data : NULL, "decided during the run", s, out);
    buf_done(&later);
}

/* ---- steps ---- */

/* Returns the first word of the text, in upper case if `loud` is set, or else in lower case. Does not change words such as UCP. */
static const char *verb_of(struct arena *a, const char *text, bool loud, const char **ret_rest) {
    const size_t n = strcspn(text, " ");
    char *verb = arena_strndup(a, text, n);
    bool plain = true;
    for (size_t i = 0; i < n; i++)
        plain &= isalpha((unsigned char)verb[i]) && (!i || islower((unsigned char)verb[i]));
    for (size_t i = 0; plain && i < n; i++)
        verb[i] = (char)(loud ? toupper((unsigned char)verb[i]) : tolower((unsigned char)verb[i]));
    *ret_rest = text + n;
    return verb;
}

/* part: the part of the state that cannot be restored after this line, or "" to print no part. safe: no earlier step destroys anything. */
static void print_no_return(struct arena *a, const char *part, bool safe, struct style s, struct buf *out) {
    static const char hint[] = " (stopping above this line loses nothing)";
    enum { indent = 2, before = 10 };
    const size_t width = (style_width(s) < 80 ? style_width(s) : 80) - indent;
    char *name = arena_strdup(a, part);
    for (char *c = name; *c; c++)
        *c = (char)toupper((unsigned char)*c);
    const char *text = arena_printf(a, "NO WAY BACK %s%sFROM HERE", *name ? "FOR " : "", *name ? arena_printf(a, "%s ", name) : "");
    if (safe && before + 2 + strlen(text) + strlen(hint) < width)
        text = arena_printf(a, "%s%s", text, hint);
    const size_t n = strlen(text) + 2, left = width > n ? width - n : 0, first = left < 2 * before ? left / 2 : before;
    struct buf b = BUF_INIT;
    buf_addrep(&b, '-', first);
    buf_printf(&b, "%s%s%s", first ? " " : "", text, left > first ? " " : "");
    buf_addrep(&b, '-', left - first);
    buf_addrep(out, ' ', indent);
    style_add(out, s, LOOK_BAD, b.data, 0);
    buf_addc(out, '\n');
    buf_done(&b);
}

/* digits: the width of the step numbers. */
static void print_step(struct arena *a, const struct plan_step *st, int digits, struct style s, struct buf *out) {
    const struct plan_line *l = st->line;
    const bool wide = style_width(s) >= narrow, wait = l->step->kind == STEP_WAIT;
    const char *rest, *verb = verb_of(a, st->text, st->destroys != NULL, &rest);
    const size_t text = 3 + (size_t)digits, column = text + (wide ? verb_width + 1 : 0);
    struct para p;
    para_begin(&p, out, s, 2, column);
    para_keep(&p, LOOK_PLAIN, st->spare ? arena_printf(a, "%*s", digits, "-") : arena_printf(a, "%*zu", digits, st->number));
    para_column(&p, text);
    para_add(&p, st->destroys ? LOOK_BAD : LOOK_BOLD, verb);
    if (wide)
        para_column(&p, column);
    para_add(&p, LOOK_PLAIN, rest);
    if (wait && l->timeout_ms) {
        para_add(&p, LOOK_PLAIN, " ");
        para_keep(&p, LOOK_PLAIN, arena_printf(a, "(up to %s%s", duration_text(a, l->timeout_ms), st->option ? ":" : ")"));
        para_add(&p, LOOK_PLAIN, st->option ? " " : "");
        para_keep(&p, LOOK_PLAIN, st->option ? arena_printf(a, "--input %s)", st->option) : "");
    }
    if (st->spare)
        para_add(&p, LOOK_WARN, " (only if another step fails)");
    else if (st->unsure && !l->refused)
        para_add(&p, LOOK_WARN, " (decided during the run)");
    if (st->destroys)
        para_add(&p, LOOK_BAD, arena_printf(a, ". %s %s", st->unsure || st->spare ? "Can destroy" : "Destroys", st->destroys));
    if (st->attests)
        para_add(&p, LOOK_WARN, ". Can need an attestation");
    if (st->late && val_len(l->attests))
        para_add(&p, LOOK_WARN, arena_printf(a, ". Needs an attestation for %s", names_text(a, l->attests)));
    if (l->refused)
        para_add(&p, LOOK_BAD, arena_printf(a, ". quorate would refuse this step now: %s", l->refused));
    if (l->fails)
        para_add(&p, LOOK_WARN, arena_printf(a, ". %c%s", toupper((unsigned char)*l->why), l->why + 1));
    para_end(&p);
}

static void print_steps(struct arena *a, const struct plan_step *steps, size_t n, struct style s, struct buf *out) {
    int digits = 1;
    for (size_t i = n; i >= 10; i /= 10)
        digits++;
    if (!n)
        para_line(out, s, 2, 2, LOOK_PLAIN, "The plan changes nothing.");
    size_t marks = 0;
    bool safe = true;
    for (size_t i = 0; i < n; i++)
        marks += steps[i].no_return != NULL;
    for (size_t i = 0; i < n; i++) {
        if (steps[i].no_return)
            print_no_return(a, marks > 1 ? steps[i].no_return : "", safe, s, out);
        print_step(a, &steps[i], digits, s, out);
        safe &= !steps[i].destroys;
    }
}

/* ---- notes below the steps ---- */

static void note(struct buf *out, struct style s, enum look look, const char *text) {
    para_line(out, s, 2, 2, look, text);
}

static void print_images(struct arena *a, const struct plan *p, struct style s, struct buf *out) {
    for (size_t i = 0; i < p->nimages; i++) {
        const struct plan_image *im = &p->images[i];
        if (im->there == IMAGE_MISSING)
            note(out, s, LOOK_WARN, arena_printf(a, "%s does not have the image %s. Load it first. quorate does not pull images.", im->node, im->image));
        else if (im->there == IMAGE_UNTOLD && !im->maybe)
            note(out, s, LOOK_WARN, arena_printf(a, "quorate does not know whether %s has the image %s.", im->node, im->image));
    }
}

static void print_breach(struct arena *a, const struct explore_breach *b, struct style s, struct buf *out) {
    struct buf way = BUF_INIT;
    for (size_t i = 0; i < b->npath && !b->finally; i++)
        buf_printf(&way, "%s%s", i ? ", then " : " This happens when ", b->path[i]);
    note(out, s, b->accepted ? LOOK_WARN : LOOK_BAD,
         arena_printf(a, "%s %s: %s%s%s.", b->accepted ? "You accepted the risk of breaking" : "The plan can break the rule", b->rule->name,
                      b->message, way.len ? "." : "", way.data));
    buf_done(&way);
}

static void print_explored(struct arena *a, const struct plan *p, const char *harms, struct style s, struct buf *out) {
    const struct explored *e = p->explored;
    bool broken = false;
    for (size_t i = 0; i < e->nbreaches; i++) {
        print_breach(a, &e->breaches[i], s, out);
        broken |= !e->breaches[i].accepted;
    }
    if (e->limit)
        note(out, s, LOOK_WARN, arena_printf(a, "quorate did not explore everything that can go wrong. It reached the limit of %s.", e->limit));
    else if (!broken)
        note(out, s, LOOK_PLAIN, arena_printf(a, "Nothing was changed. quorate explored %zu state%s: %s%s.%s", e->states, e->states == 1 ? "" : "s",
                                              e->nbreaches ? "no other rule is broken" : harms ? "none leads to " : "no rule is broken", e->nbreaches || !harms ? "" : harms,
                                              p->modelled < p->acts ? " It cannot predict the changes of some steps." : ""));
}

/* Prints the postconditions that are predicted to fail. `unsure` means that quorate decides only during the run whether some steps run. The prediction is then
 * not reliable, so the function prints nothing. */
static void print_end(struct arena *a, const struct plan *p, bool unsure, struct style s, struct buf *out) {
    for (size_t i = 0; i < p->npost && !unsure; i++)
        if (!p->post[i].held && !p->post[i].untold) {
            struct para t;
            para_begin(&t, out, s, 2, strchr(p->post[i].message, '\n') ? 4 : 2);
            para_add_lines(&t, LOOK_WARN, arena_printf(a, "Expected at the end (exit %d): %s", EXIT_POSTCONDITION, p->post[i].message));
            para_end(&t);
        }
}

/* Returns the numbers of the steps that quorate plans only during the run, such as "9-12 and 14", or NULL. */
static const char *late_steps(struct arena *a, const struct plan_step *steps, size_t n) {
    struct val *ranges = val_map_new(a);
    for (size_t i = 0; i < n; i++) {
        size_t first = steps[i].number, last = first;
        if (!steps[i].late || !first)
            continue;
        for (; i + 1 < n && steps[i + 1].late; i++)
            last = steps[i + 1].number ? steps[i + 1].number : last;
        val_map_set(a, ranges, first == last ? arena_printf(a, "%zu", first) : arena_printf(a, "%zu-%zu", first, last), val_null());
    }
    return val_len(ranges) ? names_text(a, ranges) : NULL;
}

/* Members that need or have an attestation. off: machines that must stay off. disks: machines that the plan uses, and that can have old data. */
struct decision {
    const struct val *all, *off, *disks;
};

static struct decision decide(struct arena *a, const struct plan *p, const struct val *all) {
    struct val *off = val_map_new(a), *disks = val_map_new(a);
    for (size_t i = 0; i < val_len(all); i++)
        val_map_set(a, val_get(p->disks, all->map.pairs[i].key) ? disks : off, all->map.pairs[i].key, all->map.pairs[i].val);
    return (struct decision){.all = all, .off = off, .disks = disks};
}

static void print_notes(struct arena *a, const struct plan *p, const struct plan_step *steps, size_t n, const char *harms, struct style s, struct buf *out) {
    const char *late = late_steps(a, steps, n);
    bool unsure = false;
    for (size_t i = 0; i < n; i++)
        unsure |= steps[i].unsure;
    print_end(a, p, unsure, s, out);
    print_images(a, p, s, out);
    const struct decision attested = decide(a, p, p->attested);
    if (val_len(attested.off))
        note(out, s, LOOK_PLAIN, arena_printf(a, "You attested that %s can never start again with %s old disk.", names_text(a, attested.off),
                                              val_len(attested.off) == 1 ? "its" : "their"));
    if (val_len(attested.disks))
        note(out, s, LOOK_PLAIN, arena_printf(a, "You attested that nothing needs the old data of %s.", names_text(a, attested.disks)));
    if (p->explored)
        print_explored(a, p, harms, s, out);
    if (late)
        note(out, s, LOOK_PLAIN,
             arena_printf(a, strpbrk(late, "- ") ? "The steps %s are not checked yet, because they depend on earlier steps. quorate checks them during the run."
                                                 : "Step %s is not checked yet, because it depends on earlier steps. quorate checks it during the run.", late));
    if (!p->changes)
        return;
    struct para t;
    para_begin(&t, out, s, 2, 2);
    para_add(&t, LOOK_PLAIN, "To repeat a failed step: ");
    para_keep(&t, LOOK_PLAIN, "quorate resume last --retry");
    para_add(&t, LOOK_PLAIN, " ");
    para_keep(&t, LOOK_PLAIN, "(more details: plan -v)");
    para_end(&t);
}

/* ---- attestations ---- */

static void print_members(struct arena *a, const struct val *members, const struct site *site, struct style s, struct buf *out) {
    for (size_t i = 0; i < val_len(members); i++)
        para_line(out, s, 4, 6, LOOK_PLAIN, attest_text(a, site, members->map.pairs[i].key, members->map.pairs[i].val));
}

/* Returns the position of the next separator outside quotes, or of the end. A separator at the beginning does not count. */
static size_t command_break(const char *s, const char *separator) {
    bool quoted = false;
    size_t i = 0;
    while (s[i] && (quoted || !i || strncmp(s + i, separator, strlen(separator)) != 0)) {
        quoted ^= s[i] == '\'';
        i += !quoted && s[i] == '\\' && s[i + 1] ? 2 : 1;
    }
    return i;
}

/* Returns the position after the last slash within max_len bytes. If these bytes have no slash, uses the next slash. Returns 0 if the path cannot be
 * broken. A quoted path cannot be broken, because a backslash in single quotes does not continue the line. */
static size_t find_path_break(const char *word, size_t len, size_t max_len) {
    size_t found = 0;
    if (memchr(word, '\'', len))
        return 0;
    for (size_t i = 1; i < len && (i <= max_len || !found); i++)
        if (word[i - 1] == '/')
            found = i;
    return found;
}

/* Appends a command and a line end. Each broken line ends with a backslash, so users can copy the command at any terminal width. An option stays on
 * one line with its value if both fit. An unquoted path that is wider than the terminal is broken after a slash. The rest of the path has no indent,
 * because the shell would read the indent as the end of the word. column: the column where the command begins. */
static void command_add(const char *text, size_t column, struct style s, struct buf *out) {
    const size_t width = style_width(s), backslash = 2;
    struct arena *a = arena_new();
    const char *command = redact_str(a, text);
    size_t at = column, len;
    for (bool first = true; *command; command += len, first = false) {
        len = command_break(command, " -");
        if ((first ? column : column + 1) + len + (command[len] ? backslash : 0) > width)
            len = command_break(command, " ");
        const size_t needed = len + (command[len] ? backslash : 0);
        if (!first && at + needed > width) {
            buf_adds(out, " \\\n");
            buf_addrep(out, ' ', at = para_fit_indent(s, column + 2, needed - 1));
            command++; /* skip the space */
            len--;
        }
        for (size_t part; at + len + (command[len] ? backslash : 0) > width; command += part, len -= part, at = 0) {
            if (!(part = find_path_break(command, len, width - at - 1)))
                break;
            style_add(out, s, LOOK_BOLD, arena_strndup(a, command, part), 0);
            buf_adds(out, "\\\n");
        }
        at += style_add(out, s, LOOK_BOLD, arena_strndup(a, command, len), 0);
    }
    buf_addc(out, '\n');
    arena_free(a);
}

/* Prints the command that attests the machines, and the condition for using this command. The operator must keep the old disks until the recovery has
 * ended, because a disk could have the last copy of the data. */
static void print_attesting(struct arena *a, struct decision d, const char *command, struct style s, struct buf *out) {
    if (!val_len(d.off))
        note(out, s, LOOK_PLAIN, "Only if nothing needs this data, run:");
    else if (val_len(d.disks))
        note(out, s, LOOK_PLAIN, arena_printf(a, "Only if %s off and nothing needs the old data: unplug the disk%s of %s, keep %s until the end, and run:",
                                              val_len(d.off) == 1 ? "this machine stays" : "these machines stay", val_len(d.off) == 1 ? "" : "s", names_text(a, d.off),
                                              val_len(d.off) == 1 ? "it" : "them"));
    else
        note(out, s, LOOK_PLAIN, val_len(d.off) == 1 ? "Only if it stays off: unplug its disk, keep the disk until the end, and run:"
                                                     : "Only if all stay off: unplug their disks, keep them until the end, and run:");
    buf_adds(out, "    ");
    command_add(command, 4, s, out);
}

static void print_disks(struct arena *a, struct decision d, const struct site *site, struct style s, struct buf *out) {
    if (!val_len(d.disks))
        return;
    note(out, s, LOOK_PLAIN, arena_printf(a, "The disk%s of %s may have old data, which the plan deletes:", val_len(d.disks) == 1 ? "" : "s", names_text(a, d.disks)));
    print_members(a, d.disks, site, s, out);
}

static void print_next(const struct plan_words *w, struct style s, struct buf *out) {
    buf_addc(out, '\n');
    for (size_t i = 0; i < w->nfixes || !i; i++) {
        const struct next_step next = w->nfixes ? w->fixes[i] : (struct next_step){.command = w->command};
        if (next.advice) {
            struct para t;
            para_begin(&t, out, s, 0, 6);
            para_add(&t, LOOK_PLAIN, i ? "OR" : "NEXT");
            para_column(&t, 6);
            para_add_lines(&t, LOOK_PLAIN, next.advice);
            para_end(&t);
        }
        buf_adds(out, next.advice ? "      " : i ? "OR    " : "NEXT  ");
        command_add(next.command, 6, s, out);
    }
}

static void print_untried(struct arena *a, const struct val *members, const struct site *site, struct style s, struct buf *out) {
    struct val *untried = val_map_new(a);
    for (size_t i = 0; i < val_len(members); i++)
        if (attest_untried(site, members->map.pairs[i].key))
            val_map_set(a, untried, members->map.pairs[i].key, val_null());
    if (!val_len(untried))
        return;
    const char *names = names_text(a, untried);
    note(out, s, LOOK_WARN, arena_printf(a, "quorate never tried to reach %s, because %s %s. Name %s in the site file and plan again, if you can.", names,
                                         site->src ? arena_printf(a, "%s does not name", site->src->name) : "no site file names", val_len(untried) == 1 ? "its engine" : "their engines",
                                         val_len(untried) == 1 ? "it" : "them"));
}

static void print_decision(struct arena *a, const struct plan *p, const struct site *site, const struct plan_words *w, struct style s, struct buf *out) {
    const struct decision d = decide(a, p, plan_attests_all(a, p));
    const size_t n = val_len(d.off);
    const bool one = val_len(d.all) == 1;
    struct para t;
    buf_addc(out, '\n');
    para_begin(&t, out, s, 0, 2);
    para_add(&t, LOOK_WARN, "YOU DECIDE:");
    para_add(&t, LOOK_PLAIN, !n ? " is any old data still needed?"
                                : arena_printf(a, " %s may still run. Check %s, and start %s if you can:", names_text(a, d.off),
                                               n == 1 ? "it" : n == 2 ? "both" : "each", n == 1 ? "it" : "one"));
    para_end(&t);
    print_members(a, d.off, site, s, out);
    print_untried(a, d.off, site, s, out);
    print_disks(a, d, site, s, out);
    if (!w->refusal && !w->command)
        note(out, s, LOOK_PLAIN, one ? "Otherwise, quorate asks you about it before the step that needs your answer."
                                     : "Otherwise, quorate asks you about them before the step that needs your answer.");
    if (w->refusal || !w->command)
        return;
    if (val_len(p->attests_later))
        note(out, s, LOOK_PLAIN, arena_printf(a, "You can leave out %s if you are not sure. Only a later step needs this answer, and the run asks again.", names_text(a, p->attests_later)));
    print_attesting(a, d, w->command, s, out);
}

void attest_refusal(const struct plan *p, const struct site *site, const char *command, struct style s, struct buf *out) {
    struct arena *a = arena_new();
    const struct decision d = decide(a, p, plan_attests_all(a, p));
    const bool one = val_len(d.off) == 1;
    struct para t;
    para_begin(&t, out, s, 0, 2);
    para_add(&t, LOOK_BAD, "REFUSED:");
    para_add(&t, LOOK_PLAIN, val_len(d.off) ? arena_printf(a, " %s may still be running. Nothing was changed.", names_text(a, d.off))
                                            : arena_printf(a, " %s may have old data that is still needed. Nothing was changed.", names_text(a, d.disks)));
    para_end(&t);
    buf_addc(out, '\n');
    if (val_len(d.off)) {
        note(out, s, LOOK_PLAIN, "quorate cannot distinguish a lost machine from a machine behind a network cut. A machine that still runs could continue the old "
                                 "cluster beside the new one.");
        buf_addc(out, '\n');
        note(out, s, LOOK_PLAIN, one ? "Check this machine, in the rack or on its console:" : "Check each machine, in the rack or on its console:");
        print_members(a, d.off, site, s, out);
        print_untried(a, d.off, site, s, out);
        buf_addc(out, '\n');
        note(out, s, LOOK_PLAIN, one ? "If the machine can start again, start it. Then type the same command again."
                                     : "If a machine can start again, start it. Then type the same command again.");
        note(out, s, LOOK_PLAIN, "If you are not sure, stop here.");
        if (val_len(d.disks))
            buf_addc(out, '\n');
    }
    print_disks(a, d, site, s, out);
    print_attesting(a, d, command, s, out);
    arena_free(a);
}

static bool ends_sentence(const char *s) {
    const size_t n = strlen(s);
    return n && strchr(".!?\n", s[n - 1]);
}

static void print_verdict(struct arena *a, const struct plan *p, const struct site *site, const struct plan_words *w, struct style s, struct buf *out) {
    struct para t;
    para_begin(&t, out, s, 0, 2);
    para_add(&t, w->refusal ? LOOK_BAD : LOOK_BOLD, w->refusal ? "REFUSED:" : "PLAN");
    if (w->refusal)
        para_add_lines(&t, LOOK_PLAIN, arena_printf(a, " %s%s", w->refusal, ends_sentence(w->refusal) ? "" : "."));
    else
        para_add(&t, LOOK_PLAIN, arena_printf(a, " for %s: %s", site ? site->name : "local", p->rb->title ? p->rb->title : p->rb->name));
    if (w->refusal)
        para_add(&t, LOOK_PLAIN, " Nothing was changed.");
    para_end(&t);
}

void plan_screen(const struct plan *p, const struct site *site, const struct plan_words *w, struct style s, struct buf *out) {
    struct arena *a = arena_new();
    struct plan_step *steps;
    const size_t n = plan_steps(a, p, &steps);
    print_verdict(a, p, site, w, s, out);
    print_before(w, s, out);
    if (!p->refused) {
        print_after(w, steps, n, s, out);
        buf_addc(out, '\n');
        print_steps(a, steps, n, s, out);
        buf_addc(out, '\n');
        print_notes(a, p, steps, n, w->harms, s, out);
    }
    if (val_len(p->attests) || val_len(p->attests_later))
        print_decision(a, p, site, w, s, out);
    if (w->command && (w->refusal || !(val_len(p->attests) || val_len(p->attests_later))))
        print_next(w, s, out);
    arena_free(a);
}
