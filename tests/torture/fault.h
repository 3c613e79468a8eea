/* fault.h: the memory that torture.c shares with fault.c, which is loaded into the tested program. */
#ifndef TORTURE_FAULT_H
#define TORTURE_FAULT_H

#include <stdint.h>

enum fault_class { FAULT_ALLOC, FAULT_JOURNAL, FAULT_SOCKET, FAULT_LIMIT, FAULT_CLASSES };
enum { FAULT_PLACES = 1 << 17 }; /* size of `first` */

struct fault_state {
    /* set by torture.c */
    uint32_t class;  /* enum fault_class */
    uint32_t sticky; /* all later calls fail, too */
    int32_t error;   /* errno of the failing call; 0: the call transfers less data than requested, or fails with its usual error */
    uint64_t at;     /* number of the call that fails, from 1. 0: no call fails, and fault.c fills `first` */
    /* set by fault.c */
    uint64_t calls[FAULT_CLASSES];
    uint64_t fired;
    char call[32]; /* name of the first function that has failed */
    uint8_t first[FAULT_PLACES]; /* for each allocation, by its number: 1 if no earlier allocation had the same call stack */
};

#endif
