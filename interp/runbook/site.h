/* site.h: reads the site file, such as site.yaml. The table site_fields describes the keys of a site file. */
#ifndef RUNBOOK_SITE_H
#define RUNBOOK_SITE_H

#include "base/map.h"
#include "runbook/site_node.h"

struct site_ucp {
    const char *url;       /* "https://ucp.example:443", without a path */
    const char *username;  /* or NULL */
    const char **password_from; /* the sources of the password (input_sources), ended by NULL. Paths in the sources are relative to site.dir */
    const char *ca;        /* a file, or NULL */
    bool insecure;         /* quorate does not check the certificate, because of `verify: false` */
};

/* The credentials with which quorate connects to a journal in etcd. */
struct site_store {
    const char *ca, *cert, *key;  /* files, or NULL */
    const char *username;         /* or NULL */
    const char **password_from;   /* as in struct site_ucp; can be empty */
};

struct site_dtr {
    const char *url;       /* "https://dtr.example", without a path */
    const char *ca;        /* a file, or NULL */
    bool insecure;         /* as in struct site_ucp */
};

struct site {
    const char *name;       /* "local" if there is no site file */
    const struct source *src; /* the text of the site file. NULL: there is no site file */
    bool is_world;          /* the nodes come from a world file. quorate sends no requests to these nodes */
    const char *dir;        /* the folder of the site file. Paths in the file are relative to this folder */
    struct site_node *nodes;
    size_t nnodes;
    const char *store;      /* the URL of the journal, or NULL. A path in the URL is relative to the working directory */
    struct mark store_mark;
    const struct site_store *store_access; /* NULL: the site file has only a URL for the journal, or no journal */
    const char **library;   /* the folders with the site's own runbooks and Lua files, in order. Ended by NULL */
    struct mark *library_marks; /* the position of each folder in the file */
    const struct val *inputs; /* runbook name → map of inputs, or NULL */
    const struct val *hooks;  /* hook file → list of permissions, or NULL */
    const struct val *backups; /* {folder, days}: the inputs of the probe docker.backup_folder; or NULL */
    bool require_clean, require_signed; /* the git checks that must pass before a run */
    struct mark require_mark;
    const struct site_ucp *ucp; /* or NULL */
    const struct site_dtr *dtr; /* or NULL */
};

extern const struct field site_fields[];

/* Reads and checks a site file. check_url checks the URL of an engine. If check_url is NULL, site_load does not check these URLs. check_url is a parameter
 * because runbook/ must not include io/. */
bool site_load(struct arena *a, const char *path, bool (*check_url)(const char *url, const char **why), struct site **ret, struct err *err);
/* Reports each word in the list that is not a permission (code unknown-right). */
void site_rights_check(const struct val *rights, struct err *err);
/* Returns the site that quorate uses if it has no site file. This site has only the node "local", without a URL. */
struct site *site_none(struct arena *a);
const struct site_node *site_node(const struct site *s, const char *name);
/* The value of site.nodes for tasks and expressions: {name → {name, address, hosts, groups, become, labels}}. This value has no URLs and no secrets. */
const struct val *site_nodes_val(const struct site *s, struct arena *a);

#endif
