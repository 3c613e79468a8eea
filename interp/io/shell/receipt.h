/* receipt.h: the files in which a machine keeps the state and the output of a changing command. node.sh describes them. */
#ifndef IO_SHELL_RECEIPT_H
#define IO_SHELL_RECEIPT_H

struct shells;
struct shell_job;

struct receipt {
    const char *node;   /* NULL: this machine */
    const char *user;   /* the user for sudo, or NULL */
    const char *id;
    const char *folder; /* NULL: the machine cannot write anywhere, so the command has no receipt */
    const char *output; /* the folder for stdout and stderr. NULL: they are only streamed */
    const char *boot;   /* the boot ID of the machine when the folder was made. Can be empty */
};

/* The journal of the changing commands of one attempt. */
struct receipt_keeper {
    const char *run;  /* the ID of the run, for the names of folders */
    bool has_secrets; /* no output may reach a disk */
    /* Stores the receipt, and later calls shell_permit. A job can call it again, with a new receipt, if the command has certainly
     * not started. */
    void (*record)(void *ud, const struct receipt *r, struct shell_job *job);
    void (*note)(void *ud, const char *text);
    bool (*has_reached)(void *ud, const char *node); /* whether the run has a receipt there */
    void *ud;
    bool may_run; /* set by a job that has ended although its command may still be running */
};

/* Lets the job start its command. refusal: the reason why it must not start, or NULL. */
void shell_permit(struct shell_job *job, const char *refusal);
/* Call this when the journal has the output. The next command in the same folder removes the output. */
void receipt_release(struct shells *s, const struct receipt *r);
/* Removes all folders of the run on the machine of `r`. Adds 1 to *pending, and subtracts it at the end, also after a failure. */
void receipts_remove(struct shells *s, const char *run, const struct receipt *r, int *pending);

#endif
