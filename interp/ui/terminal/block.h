/* block.h: shows a block of lines below the other output on the terminal. The block can be erased and redrawn. out_add erases the block before it prints
 * other text. */
#ifndef UI_TERMINAL_BLOCK_H
#define UI_TERMINAL_BLOCK_H

#include "base/buf.h"

#include <stdio.h>

/* rows: the number of rows that the text occupies on the terminal. */
void block_show(FILE *terminal, const struct buf *text, size_t rows);
void block_hide(void);

#endif
