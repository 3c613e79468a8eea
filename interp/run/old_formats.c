#include "run/old_formats.h"

#include "value/suggest.h"

#include <string.h>

/* ---- the words that tests expect ---- */

/* Returns a message in the form of release 0.1.0: "MESSAGE. ADVICE (COMMAND). ADVICE: COMMAND", without quotes and without the user's options. */
static const char *with_commands(struct arena *a, const char *message, const struct val *fixes, const char *verb) {
    struct buf b = BUF_INIT;
    buf_adds(&b, message);
    for (size_t i = 0; i < val_len(fixes); i++) {
        const struct val *fix = val_at(fixes, i), *inputs = fix_inputs(a, fix);
        const char *advice = fix_advice(a, fix) ? fix_advice(a, fix) : ":", *attest = fix_attest(a, fix);
        const bool is_last = i + 1 == val_len(fixes);
        buf_printf(&b, "%s %.*s%squorate %s %s", b.len && b.data[b.len - 1] == '.' ? "" : ".", (int)strlen(advice) - 1, advice,
                   is_last ? ": " : " (", verb, val_get_str(fix, "runbook", ""));
        for (size_t k = 0; k < val_len(inputs); k++)
            buf_printf(&b, " --input %s", val_cstr(val_at(inputs, k)));
        buf_printf(&b, "%s%s%s", *attest ? " --attest " : "", attest, is_last ? "" : ")");
    }
    const char *text = arena_strdup(a, b.data);
    buf_done(&b);
    return text;
}

static bool has_words_or_alias(struct arena *a, const char *message, const char *words) {
    static const struct {
        const char *released, *current;
    } aliases[] = {
        {"Use dtr/restore-from-backup", "To restore a backup: quorate run dtr/restore-from-backup"},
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

bool message_has_words(struct arena *a, const char *message, const struct val *fixes, const char *words) {
    return has_words_or_alias(a, with_commands(a, message, fixes, "run"), words) || has_words_or_alias(a, with_commands(a, message, fixes, "plan"), words);
}
