#include "ui/plan/screen.h"

#include "base/redact.h"
#include "plan/attest.h"
#include "plan/discard.h"
#include "plan/explore/explore.h"
#include "plan/problems.h"
#include "ui/plan/details.h"
#include "ui/plan/notes.h"
#include "ui/plan/rollback.h"
#include "ui/plan/screen_rows.h"
#include "ui/terminal/para.h"

#include <string.h>

enum { label_column = 9 };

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
    if (!s && ms > 0)
        return arena_printf(a, "%lld ms", (long long)ms);
    if (s < 60)
        return arena_printf(a, "%lld s", s);
    if (h)
        return m ? arena_printf(a, "%lld h %lld min", h, m) : arena_printf(a, "%lld h", h);
    return s % 60 ? arena_printf(a, "%lld min %lld s", m, s % 60) : arena_printf(a, "%lld min", m);
}

/* ---- now and after ---- */

const char *label_picture(struct arena *a, const char *label, struct picture_line line) {
    label = line.heading ? line.heading : label;
    return label ? arena_printf(a, "%s: %s", label, line.text) : line.text;
}

static void print_picture(const char *label, const char *part, struct picture_line line, struct style s, struct buf *out) {
    struct arena *a = arena_new();
    struct para p;
    para_begin(&p, out, s, 2, label_column);
    para_add(&p, LOOK_BOLD, label);
    para_column(&p, label_column);
    para_add(&p, LOOK_PLAIN, label_picture(a, part, line));
    para_end(&p);
    arena_free(a);
}

static void print_selection(struct arena *a, const struct plan *p, struct style s, struct buf *out) {
    if (p->rb->chosen_cluster)
        print_picture("cluster", NULL, (struct picture_line){.text = p->rb->chosen_cluster}, s, out);
    if (p->rb->lock)
        print_picture("lock", NULL, (struct picture_line){.text = p->rb->lock}, s, out);
    if (p->limit)
        print_picture("limit", NULL, (struct picture_line){.text = names_text(a, names_as_set(a, p->limit))}, s, out);
}

static void print_before(const struct plan_words *w, struct style s, struct buf *out) {
    const char *label = "now";
    for (size_t i = 0; i < w->npictures; i++)
        if (w->pictures[i].before.text) {
            print_picture(label, w->npictures > 1 ? w->pictures[i].part : NULL, w->pictures[i].before, s, out);
            label = "";
        }
}

static void print_readings(struct arena *a, const struct plan *p, const struct plan_words *w, struct style s, struct buf *out) {
    struct plan_note *notes;
    const size_t n = plan_readings(a, p, w->is_verbose ? TREE_VERBOSE : w->is_shipped ? TREE_BRIEF : TREE_SHORT, &notes);
    for (size_t i = 0; i < n; i++) {
        struct para t;
        para_begin(&t, out, s, 2, label_column + 2);
        para_add(&t, LOOK_BOLD, i ? "" : "read");
        para_column(&t, label_column);
        para_add(&t, notes[i].look, notes[i].text);
        para_end(&t);
    }
}

static void print_after(
    struct arena *a, const struct plan_words *w, const struct plan_tree *tree, struct style s, struct buf *out) {
    const char *label = "after", *unknown = plan_unpredicted_steps(a, tree);
    struct buf later = BUF_INIT;
    for (size_t i = 0; i < w->npictures; i++) {
        const struct picture *pic = &w->pictures[i];
        if (plan_tree_may_change(tree, pic->part)) {
            buf_printf(&later, "%s%s", later.len ? ", " : "", pic->part);
        } else if (pic->after.text) {
            const bool is_same =
                pic->before.text && !strcmp(label_picture(a, NULL, pic->before), label_picture(a, NULL, pic->after));
            struct picture_line line = is_same ? (struct picture_line){.text = "the same"} : pic->after;
            if (unknown)
                line.text = arena_printf(a, "%s, apart from the effect of %s", line.text, unknown);
            print_picture(label, w->npictures > 1 ? pic->part : NULL, line, s, out);
            label = "";
        }
    }
    if (later.len)
        print_picture(label, w->npictures > 1 ? later.data : NULL, (struct picture_line){.text = "decided during the run"}, s,
                      out);
    buf_done(&later);
}

/* ---- notes below the steps ---- */

static void note(struct buf *out, struct style s, enum look look, const char *text) {
    para_line(out, s, 2, 2, look, text);
}

static void print_breach(struct arena *a, const struct explore_breach *b, struct style s, struct buf *out) {
    struct buf way = BUF_INIT;
    for (size_t i = 0; i < b->npath && !b->finally && !b->is_objection; i++)
        buf_printf(&way, "%s%s", i ? ", then " : " This happens when ", b->path[i]);
    note(out, s, b->accepted ? LOOK_WARN : LOOK_BAD,
         arena_printf(a, "%s %s: %s%s%s.", b->accepted ? "You accepted the risk of breaking" : "The plan can break the rule", b->rule->name,
                      b->message, way.len ? "." : "", way.data));
    buf_done(&way);
}

/* Members that need or have an attestation. off: machines that must stay off. disks: machines that the plan uses, and that can have old data. */
struct decision {
    const struct val *all, *off, *disks;
    bool allows_return;
};

static struct decision decide(struct arena *a, const struct plan *p, const struct val *all) {
    struct val *off = val_map_new(a), *disks = val_map_new(a);
    for (size_t i = 0; i < val_len(all); i++)
        val_map_set(a, val_get(p->disks, all->map.pairs[i].key) ? disks : off, all->map.pairs[i].key, all->map.pairs[i].val);
    return (struct decision){.all = all, .off = off, .disks = disks, .allows_return = attest_allows_return(p->rb)};
}

static void print_members(struct arena *a, const struct val *members, const struct site *site, struct style s, struct buf *out) {
    for (size_t i = 0; i < val_len(members); i++)
        para_line(out, s, 4, 6, LOOK_PLAIN, attest_text(a, site, members->map.pairs[i].key, members->map.pairs[i].val));
}

static void print_warnings(struct arena *a, const struct plan *p, const struct plan_tree *tree, struct style s, struct buf *out) {
    struct plan_note *warnings;
    struct para t;
    const size_t n = plan_warnings(a, p, tree, &warnings);
    for (size_t i = 0; i < n; i++) {
        para_begin(&t, out, s, 2, strchr(warnings[i].text, '\n') ? 4 : 2);
        para_add_lines(&t, warnings[i].look, warnings[i].text);
        para_end(&t);
    }
}

static void print_notes(struct arena *a, const struct plan *p, const struct site *site, const struct plan_tree *tree,
                        const struct plan_words *w, struct style s, struct buf *out) {
    struct para t;
    print_warnings(a, p, tree, s, out);
    const struct decision attested = decide(a, p, p->attested);
    if (val_len(attested.off) && attest_allows_return(p->rb))
        note(out, s, LOOK_PLAIN, arena_printf(a, "You attested that %s.", attest_promise(a, names_text(a, attested.off), true)));
    else if (val_len(attested.off))
        note(out, s, LOOK_PLAIN, arena_printf(a, "You attested that %s can never start again with %s old disk.", names_text(a, attested.off),
                                              val_len(attested.off) == 1 ? "its" : "their"));
    if (val_len(attested.disks))
        note(out, s, LOOK_PLAIN, arena_printf(a, "You attested that nothing needs the old data of %s.", names_text(a, attested.disks)));
    if (w->is_verbose)
        print_members(a, p->attested, site, s, out);
    for (size_t i = 0; i < val_len(p->discarded); i++)
        note(out, s, LOOK_WARN, arena_printf(a, "You give up the data of %s.", discards_text(a, p->discarded, i)));
    for (size_t i = 0; p->explored && !w->is_verbose && i < p->explored->nbreaches; i++)
        print_breach(a, &p->explored->breaches[i], s, out);
    const struct plan_note assurance = plan_assurance(a, p, tree, w->harms);
    if (w->refusal && !assurance.text)
        return;
    if (!w->command && !assurance.text && (!p->changes || w->is_verbose))
        return;
    para_begin(&t, out, s, 2, 2);
    para_add(&t, LOOK_PLAIN, w->refusal || !w->command ? "" : "Nothing was changed. ");
    para_add(&t, assurance.look, assurance.text ? assurance.text : "");
    para_add(&t, LOOK_PLAIN, " ");
    if (p->changes && !w->refusal && !w->is_verbose)
        para_keep(&t, LOOK_PLAIN, tree->hides_commands ? "(All commands: plan -v)" : "(More details: plan -v)");
    para_end(&t);
}

/* ---- attestations ---- */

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
    else if (d.allows_return && !val_len(d.disks))
        note(out, s, LOOK_PLAIN, arena_printf(a, "Only if %s, run:", attest_promise(a, names_text(a, d.off), true)));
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

/* Prints the members whose data the plan would give up, and the command. heading: the first word of the screen or the section. */
static void print_discarding(struct arena *a, const struct plan *p, const char *heading, const char *command, struct style s,
                             struct buf *out) {
    struct para t;
    para_begin(&t, out, s, 0, 2);
    para_add(&t, LOOK_WARN, heading);
    para_add(&t, LOOK_PLAIN, arena_printf(a, " the plan can lose data that only %s %s:", names_text(a, p->discards),
                                          val_len(p->discards) == 1 ? "has" : "have"));
    para_end(&t);
    for (size_t i = 0; i < val_len(p->discards); i++)
        para_line(out, s, 4, 6, LOOK_PLAIN, discards_text(a, p->discards, i));
    if (!command)
        return;
    note(out, s, LOOK_PLAIN, "Only if you accept this loss: keep a copy of the data if you can, and run:");
    buf_adds(out, "    ");
    command_add(command, 4, s, out);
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
    if (!site_has_engines(site)) {
        note(out, s, LOOK_WARN, arena_printf(a, "%s.", attest_untried_text(a, site, names)));
        return;
    }
    note(out, s, LOOK_WARN, arena_printf(a, "quorate never tried to reach %s, because %s %s. Name %s in the site file and plan again, if you can.", names,
                                         site->src ? arena_printf(a, "%s does not name", site->src->name) : "no site file names", val_len(untried) == 1 ? "its engine" : "their engines",
                                         val_len(untried) == 1 ? "it" : "them"));
}

static void print_decision(struct arena *a, const struct plan *p, const struct site *site, const struct plan_words *w, struct style s, struct buf *out) {
    const struct decision d = decide(a, p, plan_attests_all(a, p));
    const size_t n = val_len(d.off);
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
        note(out, s, LOOK_PLAIN, val_len(p->attests) || w->is_shipped
                                     ? "Otherwise, give your decision below."
                                     : "Otherwise, quorate asks you before the step that needs your answer.");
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
    if (val_len(p->discards))
        print_discarding(a, p, "NOT STARTED:", val_len(d.all) ? NULL : command, s, out);
    if (!val_len(d.all)) {
        note(out, s, LOOK_PLAIN, "Nothing was changed.");
        arena_free(a);
        return;
    }
    para_begin(&t, out, s, 0, 2);
    para_add(&t, LOOK_WARN, "NOT STARTED:");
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

static void print_failure(struct arena *a, const struct plan_problem *failure, struct style s, struct buf *out) {
    struct para t;
    para_begin(&t, out, s, 0, 2);
    para_add(&t, LOOK_BAD, failure->line && failure->line->is_partial ? "WILL BE INCOMPLETE:" : "WILL FAIL:");
    para_add_lines(&t, LOOK_PLAIN, arena_printf(a, " %s%s", failure->text, ends_sentence(failure->text) ? "" : "."));
    para_end(&t);
}

/* Prints the plan of a resume or of a rollback. */
static void print_continuation(struct arena *a, const struct plan *p, const struct site *site, const struct plan_words *w,
                               struct style s, struct buf *out) {
    const struct rollback *r = w->rollback;
    const struct val *crossing = NULL;
    const struct plan_tree *tree = r ? plan_tree_of_rollback(a, r, w->is_verbose ? TREE_VERBOSE : TREE_SHORT, &crossing)
                                     : plan_tree_make(a, p, w->is_verbose ? TREE_VERBOSE : TREE_BRIEF);
    struct para t;
    para_begin(&t, out, s, 0, 2);
    para_add(&t, LOOK_BOLD, "PLAN");
    para_add(&t, LOOK_PLAIN, arena_printf(a, " for %s: %s the run %s of %s", site ? site->name : "local",
                                          r ? "roll back" : "continue", r ? r->run_id : w->resumed, p->rb->name));
    para_end(&t);
    print_selection(a, p, s, out);
    print_readings(a, p, w, s, out);
    print_before(w, s, out);
    print_after(a, w, tree, s, out);
    buf_addc(out, '\n');
    plan_rows_print(a, tree, false, s, out);
    buf_addc(out, '\n');
    print_warnings(a, p, tree, s, out);
    if (r)
        rollback_print_notes(a, r, crossing, w->is_verbose, s, out);
    for (size_t i = 0; i < val_len(w->notes); i++)
        note(out, s, LOOK_WARN, val_cstr(val_at(w->notes, i)));
    if (w->command)
        print_next(w, s, out);
}

void plan_screen(const struct plan *p, const struct site *site, const struct plan_words *w, struct style s, struct buf *out) {
    struct arena *a = arena_new();
    if (w->rollback || w->resumed) {
        print_continuation(a, p, site, w, s, out);
        arena_free(a);
        return;
    }
    const bool is_objected = explored_objection(p->explored) != NULL;
    const struct plan_problem *failure = w->refusal ? NULL : plan_failure(a, p);
    print_verdict(a, p, site, w, s, out);
    if (failure)
        print_failure(a, failure, s, out);
    const bool has_steps = !p->refused && (!is_objected || w->is_verbose);
    const struct plan_tree *tree = has_steps ? plan_tree_make(a, p, w->is_verbose ? TREE_VERBOSE : TREE_BRIEF) : NULL;
    print_selection(a, p, s, out);
    print_readings(a, p, w, s, out);
    print_before(w, s, out);
    for (size_t i = 0; is_objected && !w->is_verbose && i < p->explored->nbreaches; i++)
        if (&p->explored->breaches[i] != explored_objection(p->explored)) /* the first line of the screen has this one */
            print_breach(a, &p->explored->breaches[i], s, out);
    if (tree && !is_objected)
        print_after(a, w, tree, s, out);
    if (w->is_verbose)
        plan_details_before(p, s, out);
    if (tree) {
        buf_addc(out, '\n');
        if (w->is_verbose)
            para_line(out, s, 0, 0, LOOK_BOLD, "Steps");
        plan_rows_print(a, tree, true, s, out);
        if (w->is_verbose)
            plan_details_after(p, s, out);
        buf_addc(out, '\n');
        print_notes(a, p, site, tree, w, s, out);
    }
    if (w->difference)
        plan_difference_print(w->difference, s, out);
    const bool needs_attestation = val_len(p->attests) || val_len(p->attests_later);
    if (!w->refusal && val_len(p->discards)) {
        buf_addc(out, '\n');
        print_discarding(a, p, "YOU DECIDE:", needs_attestation ? NULL : w->command, s, out);
    }
    if (!is_objected && needs_attestation)
        print_decision(a, p, site, w, s, out);
    if (failure && w->command)
        note(out, s, LOOK_PLAIN, "A run would stop at this failure. Remove its cause, and plan again.");
    else if (w->command && (w->refusal || !(needs_attestation || val_len(p->discards))))
        print_next(w, s, out);
    arena_free(a);
}
