#include "cmd/doc/doc.h"

#include "ui/terminal/out.h"

/* Describes the names and functions that expressions can use. A test checks that doc_functions is complete and that each example is true. */

static const struct {
    const char *name, *text;
} values[] = {
    {"state.PART", "the result of a probe under `state` in the runbook, such as state.db.leader. `quorate doc PROBE` lists the keys"},
    {"state.READING", "the outputs of a reading, and `ok`. With for_each: a map of them by item"},
    {"inputs.NAME", "an input"},
    {"item, index", "in a step with for_each or try_each: the current item of the list, and its number in the list, from 1"},
    {"steps.ID", "the result of a step that has ended: {ok, failed, skipped, with, outputs}. A step with for_each also has `items`, a list with the result of each "
                 "item. A step with try_each also has `item`, the item that succeeded. `verify` and `outputs` can also read their own step"},
    {"steps.ID.outputs", "the outputs of a step. An action declares its outputs. A probe has {value}. A command has {stdout, stderr, status}, and also `value` if "
                         "stdout is JSON"},
    {"outputs", "in `until`: the outputs of the last try"},
    {"vars.NAME", "a variable of this step, of a group around it, or of the runbook. The innermost one counts"},
    {"outcome", "in steps under `always`: ok, failed, unknown or interrupted"},
    {"site", "{name, nodes, groups}, and the keys of the families. nodes.NAME has {name, address, hosts, groups, labels, "
             "engine, shell}. groups.NAME is a sorted list of nodes"},
    {"run", "{id, attested, discarded, rehearsal}. `attested` lists the members that cannot come back with their old state, "
            "and `discarded` those whose data the operator gives up"},
    {"FAMILY.NAME(…)", "a function or a capability of the library. `quorate doc FAMILY` lists the functions of a family"},
};

#define EACH "a function(value, key) or the name of a key"

const struct doc_function doc_functions[] = {
    {"count", "(t[, fn])", "the number of items in t, or the number of items for which fn is true. fn can be " EACH,
     "count({4, 5, 6}, function(v) return v > 4 end) == 2"},
    {"any", "(t, fn)", "whether fn is true for at least one item", "any({{ok = false}, {ok = true}}, \"ok\")"},
    {"all", "(t, fn)", "whether fn is true for every item", "not all({{ok = false}, {ok = true}}, \"ok\")"},
    {"find", "(t, fn)", "the first item for which fn is true, and its key. Without a match, the result is nil",
     "find({4, 5, 6}, function(v) return v > 4 end) == 5"},
    {"filter", "(t, fn)", "the items for which fn is true", "count(filter({a = 1, b = 2}, function(v) return v > 1 end)) == 1"},
    {"map", "(t, fn)", "the result of fn for each item, under the same keys", "map({{id = \"x\"}}, \"id\")[1] == \"x\""},
    {"sorted", "(t[, by])", "a sorted list of the items. `by` selects the value to sort by: fn(value) or the name of a key", "sorted({3, 1, 2})[1] == 1"},
    {"take", "(list, n)", "the first n items", "count(take({4, 5, 6}, 2)) == 2"},
    {"concat", "(...)", "one list with the items of all lists. An argument that is not a list becomes one item",
     "concat(\"rm\", {\"a\", \"b\"})[3] == \"b\""},
    {"to_map", "(t, key[, value])", "a map of the items. `key` and `value` are like fn. An item without a key is left out",
     "to_map({{id = \"a\", n = 1}}, \"id\", \"n\").a == 1"},
    {"unique", "(t)", "a list of the items, without repetitions", "count(unique({\"a\", \"b\", \"a\"})) == 2"},
    {"sum", "(t[, fn])", "the sum of the items, or of the results of fn. A text with a number counts as this number",
     "sum({{n = 1}, {n = \"2\"}}, \"n\") == 3"},
    {"contains", "(t, value)", "whether an item is equal to the value, which must be a text, a number or a boolean. "
     "If t is a text: whether the value is a part of it", "contains({\"a\", \"b\"}, \"b\")"},
    {"keys", "(t)", "a sorted list of the keys", "keys({b = 1, a = 2})[1] == \"a\""},
    {"values", "(t)", "a list of the values, in the order of their keys", "values({b = 1, a = 2})[1] == 2"},
    {"size", "(t)", "the number of items in t", "size({a = 1, b = 2}) == 2"},
    {"list", "(t)", "t as a list, even if t is empty", "is_list(list({}))"},
    {"is_list", "(t)", "whether t is a list", "not is_list({a = 1})"},
    {"copy", "(t)", "a copy of t that can be changed", "copy({a = 1}).a == 1"},
    {"quorum", "(n)", "the smallest majority of n members. If n is a table, its items are the members", "quorum(5) == 3"},
    {"odd_at_most", "(n)", "the largest odd number that is not above n, or 0 if n is below 1", "odd_at_most(4) == 3"},
    {"seen", "(t, key)", "the value under a key, or nil and the reason if the probe could not observe the value. Without `seen`, an unobserved value ends the "
                         "expression", "seen({a = 1}, \"a\") == 1"},
    {"unobserved", "(why)", "for probes: the value of a fact that could not be observed", "type(unobserved(\"no answer\")) == \"unobserved\""},
    {"once", "(part, fn)", "the result of fn(part). For the same part of a state, quorate can reuse an earlier result, so do not change the result",
     "once({a = 1}, function(t) return t.a end) == 1"},
    {"suggest", "(fix)", "for messages: the command that plans a fix {runbook, inputs, attest, accept}, with quotes and with "
                         "the user's site and "
                         "world file. suggest(\"diagnose\") returns another command",
                             "suggest{runbook = \"a/b\"}:find(\"quorate plan a/b\") == 1"},
    {"trim", "(text)", "the text without spaces and line ends at both ends", "trim(\"/tmp/a\\n\") == \"/tmp/a\""},
    {"lines", "(text)", "a list of the lines, without their line ends", "lines(\"a\\nb\\n\")[2] == \"b\""},
    {"split", "(text[, separator])", "a list of the words, or of the parts between the separators",
     "split(\"a  b\")[2] == split(\"a,b\", \",\")[2]"},
    {"csv", ".decode(text[, separator])",
     "a list with a map for each row. The first row names the columns. All values are texts. An empty text or a repeated name is "
     "an error",
     "csv.decode(\"id,up\\n1,true\\n\")[1].up == \"true\""},
    {"yaml", ".decode(text) .decode_all(text)",
     "the value of one YAML document. decode_all is for the files of other programs: it returns a list of the documents, or nil "
     "and the reason. A value with the tag !NAME becomes { [\"!NAME\"] = value }, with false for null",
     "yaml.decode(\"a: [1, 2]\").a[2] == 2"},
    {"seconds", "(duration)", "the duration as a number. Durations are texts, so you need this function to compare them",
     "seconds(\"2d\") > seconds(\"90m\")"},
    {"json", ".encode(v[, options]) .decode(text)",
     "JSON. A secret becomes ***. With { secrets = true }, it stays, and the result is a secret. { indent = true } adds lines",
     "json.decode('{\"a\": 1}').a == 1"},
    {"base64", ".encode(text) .decode(text)", "base64", "base64.encode(\"hi\") == \"aGk=\""},
    {"string", "", "as in Lua 5.4, without dump, pack, packsize and unpack", "(\"node1\"):match(\"%d\") == \"1\""},
    {"table", "", "as in Lua 5.4", "table.concat({\"a\", \"b\"}, \" \") == \"a b\""},
    {"math", "", "as in Lua 5.4, without randomseed. `random` returns the same numbers in every evaluation", "math.max(1, 2) == 2"},
    {"utf8", "", "as in Lua 5.4", "utf8.len(\"é\") == 1"},
    {"pairs", "(t)", "as in Lua, but sorted by key, with numbers before strings", NULL},
    {"next", "(t[, key])", "as in Lua, but in the order of `pairs`", NULL},
    {"ipairs", "(t)", "as in Lua, but an item that is null does not end the list. "
                      "assert, error, select and tonumber work as in Lua", NULL},
    {"assert", "", NULL, NULL},
    {"error", "", NULL, NULL},
    {"select", "", NULL, NULL},
    {"tonumber", "", NULL, NULL},
    {"print", "(…)", "only in Lua files: with -v, shows the values on standard error. Secrets are masked", NULL},
    {"tostring", "(v)", "as in Lua. For a list or a map, the result is only the word \"table\". json.encode returns the content", "tostring({1, 2}) == \"table\""},
    {"type", "(v)", "as in Lua. The result can also be \"secret\", \"unobserved\" and \"unknown\"", "type({}) == \"table\""},
    {0},
};

void doc_expressions(void) {
    doc_text("Expressions are written in Lua 5.4. The values of `check`, `if`, `unless`, `verify` and `wait_for` are expressions. Other values can contain ${{ "
             "EXPRESSION }}. A value that has only one ${{ … }} and no other text keeps the type of the result. With other text around it, the result becomes text. An expression cannot "
             "change anything.");
    doc_heading("values");
    for (size_t i = 0; i < sizeof values / sizeof *values; i++)
        doc_entry(2, values[i].name, "", values[i].text);
    doc_heading("functions, each with an example that is true");
    for (const struct doc_function *f = doc_functions; f->name; f++) {
        if (f->text)
            doc_entry(2, f->name, f->args, f->text);
        if (f->example)
            out_printf(stdout, "%26s%s\n", "", f->example);
    }
    doc_heading("limits");
    doc_text("The result of / has a fraction, so 6 / 2 is 3.0 inside a text. For a whole number, write 6 // 2. Expressions have "
             "no clock. To get the time, run `date` in a step.");
    doc_text("Expressions cannot use os, io, debug, package, load, require, coroutine, pcall or setmetatable. One evaluation can use at most 10 million instructions, 30 "
             "seconds and 256 MiB. The `run` of a probe or an action can use at most 50 million instructions between two waits.");
}
