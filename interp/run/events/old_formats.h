/* old_formats.h: understands the texts of earlier releases. No other code may look into the text of a message. */
#ifndef RUN_EVENTS_OLD_FORMATS_H
#define RUN_EVENTS_OLD_FORMATS_H

#include "run/events/run.h"

/* Returns the data of a record of the formats 1.0 to 1.2 with the fields of format 1.3. The older formats have these facts only
 * in their texts. */
const struct val *old_record_fields(struct arena *a, const struct event *e);
/* Returns the item that the last message of a run names, or NULL. Release 0.1.0 did not record `step`. */
const struct item *old_blamed_item(const struct run *r);

/* Whether a message contains the words that a test expects. Sites can have copies of the tests of earlier releases, so the words
 * can also have an earlier wording. fixes: the fixes of the check that gave the message, or NULL. Earlier messages contained
 * these commands. */
bool message_has_words(struct arena *a, const char *message, const struct val *fixes, const char *words);

#endif
