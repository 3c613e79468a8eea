#include "session/secrets/credentials.h"

#include "runbook/typed_paths.h"
#include "session/drilled.h"
#include "session/prepare/prepare.h"
#include "session/round.h"
#include "session/secrets/secret.h"
#include "value/file.h"
#include "value/yaml.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const size_t max_input = 16 << 20; /* maximum size of a file with inputs, in bytes */

static bool read_yaml(struct app *c, const char *path, const struct val **ret) {
    const struct source *src;
    return file_read(c->arena, path, NULL, max_input, &src, c->err) && yaml_parse(c->arena, src, NULL, ret, c->err);
}

/* The inputs found so far. `where` has the source of each input: "site", "inputs:FILE", "argument", "argument:FILE", or a source in the input's
 * `from`. */
struct found {
    struct val *given, *where;
    bool takes_options; /* false for the inputs of a cluster */
};

static void take_map(struct app *c, const struct found *f, const struct val *from, const char *where) {
    for (size_t i = 0; i < val_len(from) && from->kind == VAL_MAP; i++) {
        val_map_set_marked(c->arena, f->given, from->map.pairs[i].key, from->map.pairs[i].mark, from->map.pairs[i].val);
        val_map_set(c->arena, f->where, from->map.pairs[i].key, val_str(c->arena, where));
    }
}

const struct input *input_named(const struct runbook *rb, const char *name) {
    for (size_t i = 0; i < rb->ninputs; i++)
        if (!strcmp(rb->inputs[i].name, name))
            return &rb->inputs[i];
    return NULL;
}

/* Reads the file of NAME=@FILE as YAML. Reads a secret as plain text, because the YAML parser could change a password or show it in an error. */
static bool read_argument(struct app *c, const struct input *in, const char *path, const struct val **ret) {
    if (!in || !input_is_secret(in))
        return read_yaml(c, path, ret);
    char *here = getcwd(NULL, 0);
    const char *file = !strcmp(path, "-") ? "/dev/stdin" : path_join(c->arena, here ? here : "", path), *s;
    free(here);
    struct val *tried = val_list_new(c->arena);
    if (!secret_from(c, arena_printf(c->arena, "the input '%s'", in->name), arena_printf(c->arena, "file:%s", file), tried, &s))
        return false;
    if (s)
        *ret = val_secret(c->arena, val_str(c->arena, s));
    else
        err_add(c->err, mark_none(), "file", "quorate cannot read the input '%s' (%s)", in->name, val_cstr(val_at(tried, 0)));
    return s != NULL;
}

/* Reads NAME=VALUE. An error about the value quotes the whole word. An error about the name quotes only the name, because the value after a misspelt
 * name can be a secret. */
static bool take_word(struct app *c, const struct runbook *rb, const struct found *f, const char *word) {
    const char *eq = strchr(word, '=');
    const struct source *src = source_new(c->arena, "--input", word, strlen(word));
    if (!eq || eq == word) {
        struct diag *d = err_add(c->err, mark_at(src, 0, strlen(word)), "usage", "--input needs NAME=VALUE");
        diag_hint(c->err, d, "for example: --input managers=3");
        return false;
    }
    const char *name = arena_strndup(c->arena, word, (size_t)(eq - word));
    const struct val *v;
    if (eq[1] == '@') {
        if (!read_argument(c, input_named(rb, name), eq + 2, &v))
            return false;
    } else {
        struct val *text = (struct val *)(uintptr_t)val_str(c->arena, eq + 1);
        text->mark = mark_at(src, (size_t)(eq + 1 - word), strlen(eq + 1) ? strlen(eq + 1) : 1);
        v = text;
    }
    val_map_set_marked(c->arena, f->given, name, mark_at(source_new(c->arena, "--input", name, strlen(name)), 0, strlen(name)), v);
    val_map_set(c->arena, f->where, name, eq[1] == '@' ? val_printf(c->arena, "argument:%s", eq + 2) : val_str(c->arena, "argument"));
    return true;
}

/* Reads one source of `from`. If the source has no value, *ret is NULL. For a secret, the function then adds the reason to the list `tried`. Parses a value as
 * YAML if it is not secret and comes from a file or a command. */
static bool take_source(struct app *c, const struct input *in, const char *from, struct val *tried, const struct val **ret) {
    const char *what = arena_printf(c->arena, "the input '%s'", in->name), *s = NULL;
    const bool env = !strncmp(from, "env:", 4), file = !strncmp(from, "file:", 5);
    if (input_is_secret(in)) {
        if (!secret_from(c, what, from, tried, &s))
            return false;
        *ret = s ? val_secret(c->arena, val_str(c->arena, s)) : NULL;
        return true;
    }
    if (env) {
        s = getenv(from + 4);
        *ret = s ? val_str(c->arena, s) : NULL;
        return true;
    }
    if (file) {
        const char *path = path_join(c->arena, c->site ? c->site->dir : ".", from + 5);
        *ret = NULL;
        return (access(path, F_OK) && errno == ENOENT) || read_yaml(c, path, ret);
    }
    if (!secret_from_plain(c, what, from, tried, &s))
        return false;
    if (s && !strncmp(from, "command:", 8))
        return yaml_parse(c->arena, source_new(c->arena, from, s, strlen(s)), NULL, ret, c->err);
    *ret = s ? val_str(c->arena, s) : NULL;
    return true;
}

static void add_tried(struct app *c, struct diag *d, const struct val *tried) {
    for (size_t i = 0; i < val_len(tried); i++)
        diag_note(c->err, d, "%s", val_cstr(val_at(tried, i)));
}

/* Reads the input from the first source in its `from` that has a value. */
static bool take_from(struct app *c, const struct runbook *rb, const struct input *in, const struct found *f) {
    struct val *tried = val_list_new(c->arena);
    for (size_t i = 0; i < val_len(in->from); i++) {
        const char *from = val_cstr(val_at(in->from, i));
        const struct val *v = NULL;
        c->inputs_owner = rb->cluster ? arena_printf(c->arena, "%s on %s", rb->name, rb->cluster->name) : rb->name;
        const bool ok = take_source(c, in, from, tried, &v);
        c->inputs_owner = NULL;
        if (!ok)
            return false;
        if (!v)
            continue;
        val_map_set(c->arena, f->given, in->name, v);
        val_map_set(c->arena, f->where, in->name, val_str(c->arena, from));
        return true;
    }
    if (!input_is_secret(in) || in->def)
        return true; /* runbook/bind.c reports the missing input if the runbook needs a value */
    struct diag *d = err_add(c->err, in->mark, "missing-input", "the input '%s' is missing", in->name);
    if (f->takes_options)
        diag_hint(c->err, d, "give it with --input %s=@FILE", in->name);
    add_tried(c, d, tried);
    return false;
}

const struct val *input_from_sources(struct app *c, const struct input *in, struct val *tried) {
    const struct val *v = NULL;
    for (size_t i = 0; !v && i < val_len(in->from); i++)
        if (!take_source(c, in, val_cstr(val_at(in->from, i)), tried, &v))
            return NULL;
    return v;
}

/* Reading a pipe would take the value away from the next command. */
static bool can_read_again(struct app *c, const char *from) {
    struct stat st;
    return !strncmp(from, "env:", 4) ||
           (!strncmp(from, "file:", 5) && (stat(path_join(c->arena, c->site->dir, from + 5), &st) || S_ISREG(st.st_mode)));
}

const struct val *input_at_hand(struct app *c, const struct input *in) {
    struct err *outer = c->err;
    const struct val *v = NULL;
    bool ok = true;
    c->err = err_new(c->arena);
    for (size_t i = 0; ok && !v && i < val_len(in->from); i++) {
        const char *from = val_cstr(val_at(in->from, i));
        ok = can_read_again(c, from) && take_source(c, in, from, val_list_new(c->arena), &v);
    }
    c->err = outer;
    const bool is_missing = !v && !in->def && (input_is_secret(in) || (in->from && in->required));
    return !ok || is_missing ? val_unknown(c->arena, arena_printf(c->arena, "the input %s", in->name)) : v;
}

/* ---- saved plans, which contain the source of a secret, but not its value ---- */

/* Whether quorate can read the secret again when it carries out the plan. If not, adds an error. quorate cannot read a value again from the command line or
 * from standard input. */
static bool can_be_found_again(struct app *c, const char *name, const char *where) {
    if (strcmp(where, "argument") && strcmp(where, "argument:-") && strcmp(where, "inputs:-"))
        return true;
    struct diag *d = err_add(c->err, mark_none(), "secret-literal", "the input '%s' is a secret, and a saved plan cannot contain secrets", name);
    diag_hint(c->err, d, "use --input %s=@FILE, or a source under 'from' in the runbook. The plan only stores the source of the secret", name);
    return false;
}

static bool inputs_document(struct app *c, const struct runbook *rb, const struct found *f) {
    struct val *doc = val_map_new(c->arena);
    for (size_t i = 0; i < val_len(f->given); i++) {
        const struct val_pair *p = &f->given->map.pairs[i];
        const struct input *in = input_named(rb, p->key);
        const char *where = val_get_str(f->where, p->key, "?");
        struct val *one = val_map_new(c->arena);
        if (in && input_is_secret(in) && !can_be_found_again(c, p->key, where))
            return false;
        if (!in || !input_is_secret(in))
            val_map_set(c->arena, one, "value", p->val);
        if (val_get(one, "value") && val_texts(c->arena, p->val))
            val_map_set(c->arena, one, "texts", val_texts(c->arena, p->val));
        if (val_get(one, "value") && val_bytes(c->arena, p->val))
            val_map_set(c->arena, one, "bytes", val_bytes(c->arena, p->val));
        val_map_set(c->arena, one, "from", val_str(c->arena, where));
        val_map_set(c->arena, doc, p->key, one);
    }
    c->inputs_doc = doc;
    return true;
}

static bool is_source_of(const struct input *in, const char *from) {
    for (size_t i = 0; i < val_len(in->from); i++)
        if (!strcmp(val_cstr(val_at(in->from, i)), from))
            return true;
    return false;
}

static bool secret_again(struct app *c, const struct runbook *rb, const struct input *in, const char *from, const struct val **ret) {
    const struct val *v = NULL;
    struct val *tried = val_list_new(c->arena);
    bool ok = true;
    if (!strcmp(from, "site")) {
        v = val_get(val_get(c->site ? c->site->inputs : NULL, rb->name), in->name);
    } else if (!strncmp(from, "inputs:", 7) && strcmp(from, "inputs:-")) {
        ok = read_yaml(c, from + 7, &v);
        v = ok ? val_get(v, in->name) : NULL;
    } else if (!strncmp(from, "argument:", 9) && strcmp(from, "argument:-")) {
        ok = read_argument(c, in, from + 9, &v);
    } else if (is_source_of(in, from)) {
        ok = take_source(c, in, from, tried, &v);
    }
    if (ok && !v) {
        struct diag *d = err_add(c->err, mark_none(), "missing-input",
                                 "the secret '%s' came from '%s' when the plan was made, but quorate cannot read it from this source now", in->name, from);
        add_tried(c, d, tried);
    }
    if (v)
        *ret = val_secret(c->arena, v);
    return v != NULL;
}

bool inputs_saved(struct app *c, const struct runbook *rb, const struct val **ret) {
    const struct val *doc = c->saved->inputs;
    struct val *given = val_map_new(c->arena);
    bool ok = true;
    for (size_t i = 0; i < val_len(doc); i++) {
        const struct val_pair *p = &doc->map.pairs[i];
        const struct input *in = input_named(rb, p->key);
        const struct val *v = val_with_texts(c->arena, val_get(p->val, "value"), val_get(p->val, "texts"));
        v = val_with_bytes(c->arena, v, val_get(p->val, "bytes"));
        const bool secret = in && input_is_secret(in);
        if (secret && v) {
            err_add(c->err, mark_none(), "secret-literal", "a saved plan must not contain the value of the secret '%s'. Make a new plan", p->key);
            v = NULL;
            ok = false;
        } else if (secret) {
            ok &= secret_again(c, rb, in, val_get_str(p->val, "from", ""), &v);
        }
        if (v)
            val_map_set(c->arena, given, p->key, v);
    }
    *ret = given;
    return ok;
}

/* ---- collecting the inputs ---- */

void inputs_hide_sources(struct app *c, const struct runbook *rb) {
    for (size_t i = 0; i < rb->ninputs; i++)
        for (size_t k = 0; k < val_len(rb->inputs[i].from) && input_is_secret(&rb->inputs[i]); k++)
            secret_hide(c, val_cstr(val_at(rb->inputs[i].from, k)));
}

bool inputs_from_sources(struct app *c, const struct runbook *rb, const struct val **ret) {
    const struct found f = {.given = val_map_new(c->arena), .where = val_map_new(c->arena)};
    for (size_t i = 0; i < rb->ninputs; i++)
        if (rb->inputs[i].from && !take_from(c, rb, &rb->inputs[i], &f))
            return false;
    *ret = f.given;
    return true;
}

static bool take_options(struct app *c, const struct runbook *rb, const struct found *f) {
    bool ok = true;
    if (c->opt.inputs_file) {
        const struct val *v;
        if (!read_yaml(c, c->opt.inputs_file, &v))
            return false;
        if (!val_is(v, VAL_MAP)) {
            err_add(c->err, v->mark, "wrong-type", "the inputs must be a map from names to values, not %s", val_kind_name(v->kind));
            return false;
        }
        take_map(c, f, v, arena_printf(c->arena, "inputs:%s", c->opt.inputs_file));
    }
    for (size_t i = 0; i < c->opt.inputs.n; i++)
        ok &= take_word(c, rb, f, c->opt.inputs.items[i]);
    return ok;
}

bool inputs_typed(struct app *c, const struct runbook *rb, const struct val **ret) {
    const struct found f = {.given = val_map_new(c->arena), .where = val_map_new(c->arena)};
    *ret = f.given;
    return take_options(c, rb, &f);
}

bool inputs_given(struct app *c, const struct runbook *rb, const struct val **ret) {
    const struct found f = {.given = val_map_new(c->arena), .where = val_map_new(c->arena), .takes_options = true};
    if (c->site)
        take_map(c, &f, val_get(c->site->inputs, rb->name), "site");
    const struct val *offered = c->drill ? c->drill->inputs : NULL;
    offered = c->round ? c->round->inputs : offered;
    for (size_t i = 0; i < rb->ninputs; i++) {
        const struct val *v = val_get(offered, rb->inputs[i].name);
        if (v)
            val_map_set(c->arena, f.given, rb->inputs[i].name, v);
    }
    bool ok = take_options(c, rb, &f);
    struct val *names = val_list_new(c->arena);
    bool has_other_folders = c->opt.out || !files_has_embedded(c->files, rb->src);
    for (size_t i = 0; i < rb->nall; i++) /* shipped runbooks read each path in the working directory, except for a `copy` */
        has_other_folders |= tmpl_at(rb->all[i]->with, "src") != NULL;
    for (const struct input *in = rb->inputs; in < rb->inputs + rb->ninputs; in++) {
        const struct val *v = val_get(f.given, in->name), *of_site = val_get(c->site ? c->site->inputs : NULL, rb->name);
        if (!v || v == val_get(of_site, in->name))
            continue;
        val_list_add(c->arena, names, val_str(c->arena, in->name));
        if (has_other_folders)
            val_map_set(c->arena, f.given, in->name, anchor_typed_paths(c->arena, rb, in, v));
    }
    c->given_names = val_map_with(c->arena, c->given_names, rb->name, names);
    inputs_hide_sources(c, rb);
    for (size_t i = 0; ok && i < rb->ninputs; i++)
        if (rb->inputs[i].from && !val_get(f.given, rb->inputs[i].name))
            ok = take_from(c, rb, &rb->inputs[i], &f);
    *ret = f.given;
    return ok && (!c->opt.out || inputs_document(c, rb, &f));
}
