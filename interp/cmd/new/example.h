/* example.h: copies one of the example sites in runbooks/examples, which the binary contains. */
#ifndef CMD_NEW_EXAMPLE_H
#define CMD_NEW_EXAMPLE_H

struct app;
struct arena;
/* The names of the examples, with | between them. */
const char *example_choices(struct arena *a);
/* Carries out `quorate new site DIR --example NAME`, and returns the exit status. */
int new_site_from_example(struct app *c);

#endif
