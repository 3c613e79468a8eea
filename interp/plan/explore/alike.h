/* alike.h: finds events that differ only in a name, so that the exploration can skip most of these events. Only the exploration uses this header.
 *
 * If a hundred workers have the same properties, the consequences are the same whichever worker is lost. An event's function `when` returns the list of
 * choices, such as the workers that can be lost. The second result of `when` lists the kind of each choice. Choices of the same kind differ only in their
 * names. The exploration tries only the first and the last choice of each kind, because a step can go through a list from either end. Steps can also depend on
 * a name. So the exploration also tries each choice with a used name. A name counts as used if it occurs, for example, in the text of the runbook or in a value
 * of a step. */
#ifndef PLAN_EXPLORE_ALIKE_H
#define PLAN_EXPLORE_ALIKE_H

#include "lua/library/library.h"

struct alike;

/* A pair of an event and one of its choices. Each pair is stored once for all states. */
struct event_choice {
    const struct def *event;
    const struct val *choice; /* an item of the list that `when` returned */
    bool named;               /* the exploration must try this choice, because its name is used or it has no name */
};

struct alike *alike_new(struct arena *a);
/* Marks all strings and keys in the value as used names. */
void alike_use(struct alike *k, const struct val *v);
/* Adds the text of a runbook. Each name that occurs in the text counts as used. Call this before the first alike_choice. */
void alike_use_text(struct alike *k, const char *text);
/* The number of pairs that are `named`. This number never decreases. */
size_t alike_named(const struct alike *k);
/* Returns the pair for an event and a choice. `like` is the item for this choice in the second result of `when`. The item has the form {kind, another name of
 * the choice, …}. */
const struct event_choice *alike_choice(struct alike *k, const struct def *event, const struct val *choice, const struct val *like);
/* Returns n booleans: true for the first and the last choice of each kind, and for choices without a kind. likes: the second result of `when`. If `likes` is
 * NULL, all booleans are true. */
const bool *alike_stand(struct arena *a, const struct val *likes, size_t n);

#endif
