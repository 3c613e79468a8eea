/* html.h: fills the templates in ui/html with values. Only the templates contain markup. Every tag masks and escapes its value.
 *
 *   {{key}}            the value as text
 *   {{#key}}…{{/key}}  the content once for a map, or once for each map in a list. Tags in the content read only the keys of this map
 *   {{?key}}…{{/key}}  the content, unless the value is missing, null, false or empty
 *   {{^key}}…{{/key}}  the content, if the value is missing, null, false or empty
 *   {{>file}}          another template
 * html_render omits the indentation and empty lines of the templates. */
#ifndef UI_HTML_HTML_H
#define UI_HTML_HTML_H

#include "value/files.h"
#include "value/val.h"

/* Appends a complete page. Print the page with out_record. The other output functions mask secrets again, which damages the markup if a secret is a word such
 * as "class". */
void html_render(const struct embedded_file *files, const struct val *page, struct buf *out);

/* Functions that build the values for a template. */
void html_set(struct arena *a, struct val *map, const char *key, const char *text); /* does nothing if text is NULL */
void html_set_number(struct arena *a, struct val *map, const char *key, int64_t n);
void html_set_flag(struct arena *a, struct val *map, const char *key, bool flag);
/* Appends v to the list map[key]. Creates the list if necessary. */
void html_append(struct arena *a, struct val *map, const char *key, const struct val *v);
/* Appends the new map {label, text} to the list map[key], and returns it. label and text can be NULL. */
struct val *html_add(struct arena *a, struct val *map, const char *key, const char *label, const char *text);
/* Adds a link to the step with this number, for html/item.html. */
void html_add_link(struct arena *a, struct val *item, size_t number);
/* Returns a value as text with masked secrets. Truncates the text after max bytes, unless max is 0. Returns NULL for null and for empty values. */
const char *html_value_text(struct arena *a, const struct val *v, size_t max);
/* Returns the text with a period at its end. */
const char *html_sentence(struct arena *a, const char *text);

#endif
