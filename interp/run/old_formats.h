/* old_formats.h: understands the texts of earlier releases. No other code may look into the text of a message. */
#ifndef RUN_OLD_FORMATS_H
#define RUN_OLD_FORMATS_H

#include "run/event.h"

/* Whether a message contains the words that a test expects. Sites can have copies of the tests of earlier releases, so the words can also have an earlier
 * wording. fixes: the fixes of the check that gave the message, or NULL. Earlier messages contained these commands. */
bool message_has_words(struct arena *a, const char *message, const struct val *fixes, const char *words);

#endif
