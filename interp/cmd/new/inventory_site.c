#include "cmd/new/inventory.h"

#include "cmd/new/new_site.h"
#include "cmd/new/repository.h"
#include "session/session.h"
#include "ui/terminal/out.h"
#include "value/file.h"
#include "value/json.h"
#include "value/yaml_edit.h"
#include "value/yaml_print.h"

#include <stdlib.h>
#include <string.h>

/* Writes a site file for an inventory of Ansible. */

static const size_t max_inventory = 256 << 20; /* bytes */

/* Shows no line of the file in an error, because inventories contain passwords. */
static const struct val *read_inventory(struct app *c) {
    const char *path = c->opt.inventory;
    const struct source *src;
    const struct val *doc = NULL;
    struct err *errors = err_new(c->arena);
    if (!file_read(c->arena, path, NULL, max_inventory, &src, c->err))
        return NULL;
    if (json_parse(c->arena, path, src->text, src->len, &doc, errors) && val_is(doc, VAL_MAP))
        return doc;
    const unsigned line = errors->first ? errors->first->mark.line : 0;
    const bool is_large = errors->first && !strcmp(errors->first->code, "too-large");
    struct diag *d = is_large ? err_add(c->err, mark_whole(src), "too-large", "%s", errors->first->message)
                              : err_add(c->err, mark_whole(src), "bad-inventory", "this is not the JSON of an inventory%s",
                                        line ? arena_printf(c->arena, " (line %u)", line) : "");
    diag_hint(c->err, d, "convert the inventory: ansible-inventory -i %s --list%s | quorate new site --inventory -",
              strcmp(path, "-") && !is_large ? arena_shell_word(c->arena, path) : "INVENTORY", is_large ? " --export" : "");
    return NULL;
}

/* Returns the folder for relative paths of keys. They begin at the working directory in Ansible, but at the folder of
 * the site file in quorate. */
static const char *key_folder(struct arena *a, const char *target) {
    char *here = strcmp(path_dir(a, target), ".") ? realpath(".", NULL) : NULL;
    const char *folder = here ? arena_strdup(a, here) : ".";
    free(here);
    return folder;
}

/* Reports the nodes that a site cannot have, before a file is written. */
static bool check_nodes(struct app *c, const struct val *nodes) {
    for (size_t i = 0; i < val_len(nodes); i++) {
        const struct diag *since = c->err->last;
        struct site_node ignored;
        site_node_read(c->arena, &nodes->map.pairs[i], ".", NULL, &ignored, c->err);
        if (c->err->nerrors) {
            err_while(c->err, since, "while converting the host '%s'. No file was written", nodes->map.pairs[i].key);
            return false;
        }
    }
    return true;
}

int new_site_from_inventory(struct app *c) {
    struct arena *a = c->arena;
    const char *target = c->argc > 1 ? c->argv[1] : path_yaml(a, "site");
    if (c->opt.from || c->opt.update || c->opt.site || new_site_is_folder(target)) {
        struct diag *d = err_add(c->err, mark_none(), "usage", "--inventory creates a new file, and does not work with %s",
                                 c->opt.from ? "--from" : c->opt.update ? "--update" : c->opt.site ? "--site" : "a folder");
        diag_hint(c->err, d, "use quorate new site FILE.yaml --inventory %s", arena_shell_word(a, c->opt.inventory));
        return app_report(c);
    }
    const struct val *inventory = new_site_check_target(c, target) ? read_inventory(c) : NULL;
    const struct val *nodes = inventory ? inventory_nodes(a, inventory, key_folder(a, target), c->opt.inventory, c->err) : NULL;
    if (!nodes || !check_nodes(c, nodes))
        return app_report(c);
    struct buf text = BUF_INIT;
    buf_adds(&text, "# Written by quorate new site, from an inventory of Ansible. `quorate doc site` lists all keys.\n");
    buf_adds(&text, "site: ");
    yaml_print(val_str(a, new_site_name(a, target, "inventory")), &text);
    buf_adds(&text, "nodes:\n");
    yaml_print_entries(nodes, "  ", "\n", &text);
    buf_adds(&text, site_health_example);
    if (!strcmp(target, "-")) {
        out_buf(stdout, &text);
    } else if (file_write_there(target, 0644, text.data, text.len, c->err)) {
        out_printf(stdout, "quorate created %s with %zu node%s. To write a first runbook: quorate new NAME.yaml\n", target,
                   val_len(nodes), val_len(nodes) == 1 ? "" : "s");
        repository_print_cron(c, target);
    }
    buf_done(&text);
    return app_report(c);
}
