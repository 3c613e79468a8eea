#include "run/events/old_formats.h"

#include "plan/fixes.h"

#include <string.h>

/* ---- records before format 1.3 ---- */

static const char *after_prefix(const char *text, const char *prefix) {
    return strncmp(text, prefix, strlen(prefix)) ? NULL : text + strlen(prefix);
}

static const char *find_last(const char *text, const char *words) {
    const char *last = NULL;
    for (; (text = strstr(text, words)); text++)
        last = text;
    return last;
}

static const struct val *with_text(struct arena *a, const struct val *d, const char *key, const char *text, size_t len) {
    return val_map_with(a, d, key, val_strn(a, text, len));
}

static const struct val *with_word(struct arena *a, const struct val *d, const char *key, const char *word) {
    return val_map_with(a, d, key, val_str(a, word));
}

static const struct val *with_flag(struct arena *a, const struct val *d, const char *key, bool flag) {
    return flag ? val_map_with(a, d, key, val_bool(a, true)) : d;
}

/* The question for an approval ends with "(site NAME)", or with "(site NAME; WORDS LOSS)". */
static const struct val *question_fields(struct arena *a, const struct val *d) {
    static const struct {
        const char *words;
        bool is_permanent;
    } forms[] = {{"; destroys for good ", true}, {"; permanently destroys ", true}, {"; destroys ", false}};
    const char *text = val_get_str(d, "question", ""), *site = find_last(text, " (site ");
    if (val_get(d, "attest"))
        return with_flag(a, d, "disk", strstr(text, "Is it certain that nothing needs the old data of "));
    if (!site || text[strlen(text) - 1] != ')')
        return d;
    d = with_text(a, d, "subject", text, (size_t)(site - text));
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        const char *loss = after_prefix(site + strcspn(site, ";"), forms[i].words);
        if (loss)
            return with_flag(
                a, with_text(a, d, "destroys", loss, strlen(loss) - 1), "permanent", forms[i].is_permanent || val_get(d, "word"));
    }
    return d;
}

static const struct val *note_fields(struct arena *a, const struct val *d) {
    const char *text = val_get_str(d, "text", ""),
               *disk = after_prefix(text, "attested that nothing needs the old data of this machine: ");
    const char *member = disk ? disk : after_prefix(text, "attested that this member cannot come back with its old state: ");
    const char *rule = after_prefix(text, "accepted risk, "),
               *failure = after_prefix(text + (after_prefix(text, "a ") ? 2 : 0), "postcondition does not hold: ");
    if (member) { /* "NAME: " or "NAME (ADDRESS): " */
        const size_t len = strcspn(member, " ");
        return with_flag(a,
            with_text(a, with_word(a, d, "kind", "attested"), "member", member, len - (len && member[len - 1] == ':')), "disk",
            disk);
    }
    if (rule)
        return with_text(a, with_word(a, d, "kind", "risk"), "rule", rule, strcspn(rule, ":"));
    if (!failure)
        return after_prefix(text, "quorate cannot determine whether '")
                   ? with_word(a, with_word(a, d, "kind", "postcondition"), "message", text)
                   : d;
    const char *check = val_get(d, "check") ? find_last(failure, arena_printf(a, " (%s)", val_get_str(d, "check", ""))) : NULL;
    return with_text(
        a, with_word(a, d, "kind", "postcondition"), "message", failure, check ? (size_t)(check - failure) : strlen(failure));
}

static const char *skip_cause(const struct val *d) {
    const char *why = val_get_str(d, "why", "");
    if (val_get_bool(d, "blocked", false))
        return after_prefix(why, "it needs '") ? "needs" : "error";
    return after_prefix(why, "skipped: ") ? "skip" : !strcmp(why, "its list is empty") ? "empty" : "if";
}

static bool is_timeout(const char *message) {
    const char *rest = after_prefix(message, "waited ");
    rest = rest ? rest + strcspn(rest, ", ") : "";
    return after_prefix(rest, " in vain") || after_prefix(rest, ", but this did not become true: ") ||
           after_prefix(rest, ", but quorate could not check this: ");
}

const struct val *old_record_fields(struct arena *a, const struct event *e) {
    switch (e->type) {
    case EV_ASKED:
        return question_fields(a, e->data);
    case EV_NOTE:
        return e->path ? e->data : note_fields(a, e->data);
    case EV_SKIPPED:
        return with_word(a, e->data, "cause", skip_cause(e->data));
    case EV_ENDED:
        return with_flag(a, e->data, "timed_out", is_timeout(val_get_str(e->data, "message", "")));
    default:
        return e->data;
    }
}

/* The message has the form "'PATH': WHY". */
const struct item *old_blamed_item(const struct run *r) {
    const char *path = after_prefix(r->message, "'");
    for (struct map_iter i = map_iter(r->items); path && map_next(&i);) {
        const struct item *it = i.value;
        const char *rest = after_prefix(path, it->path);
        if (rest && after_prefix(rest, "': "))
            return it;
    }
    return NULL;
}

/* ---- the words that tests expect ---- */

/* Earlier messages suggested `run` where they now suggest `plan`. */
static const char *with_run(struct arena *a, const char *text) {
    static const char plan[] = "quorate plan ";
    struct buf b = BUF_INIT;
    for (const char *at; (at = strstr(text, plan)); text = at + strlen(plan))
        buf_printf(&b, "%.*squorate run ", (int)(at - text), text);
    buf_adds(&b, text);
    text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}

static bool has_words_or_alias(struct arena *a, const char *message, const char *words) {
    static const struct {
        const char *released, *current;
    } aliases[] = {
        {"Use dtr/restore-from-backup", "To restore a backup: quorate run dtr/restore-from-backup"},
        {"or remove their records (docker node rm)", "or run quorate diagnose to remove them"},
        {"UCP does not take", "UCP refuses the site's credentials"},
        {"may hold DTR's data", "may have DTR's data"},
        {"the state shows that it did not happen", "The state shows that the action did not happen"},
    };
    bool found = strstr(message, words);
    for (size_t i = 0; !found && i < sizeof aliases / sizeof *aliases; i++) {
        const char *at = strstr(words, aliases[i].released);
        found = at && strstr(message, arena_printf(a, "%.*s%s%s", (int)(at - words), words, aliases[i].current, at + strlen(aliases[i].released)));
    }
    return found;
}

/* Earlier messages could have the inputs of a command in another order. */
static bool has_inputs(struct arena *a, const char *message, const char *words) {
    if (!after_prefix(words, "--input "))
        return false;
    for (const char *end; (end = strstr(words, " --input ")); words = end + 1)
        if (!strstr(message, arena_strndup(a, words, (size_t)(end - words))))
            return false;
    return strstr(message, words);
}

bool message_has_words(struct arena *a, const char *message, const struct val *fixes, const char *words) {
    message = message_with_fixes(a, message, fixes);
    return has_words_or_alias(a, message, words) || has_words_or_alias(a, with_run(a, message), words) ||
           has_inputs(a, message, words);
}
