/* xml.h: escapes text for XML. */
#ifndef UI_XML_H
#define UI_XML_H

#include "base/buf.h"

/* Appends s as the text of an element or an attribute. Makes control characters visible, because XML cannot contain most control characters (XML 1.0, section
 * 2.2). */
void xml_add(struct buf *out, const char *s);

#endif
