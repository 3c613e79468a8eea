# source.awk: reads tests/lint/layers, then C files, and checks the rules `layers` (also include cycles), `libraries`, `banned` (calls) and `sizes`.
# The script prints each fault as a line FILE:LINE: TEXT. -v only=RULE checks a single rule.

BEGIN {
    # Calls that are unsafe or have a better replacement.
    split("strcpy strcat strncpy strncat sprintf vsprintf strtok gets system popen alloca setjmp longjmp atoi atol atof", list, " ")
    for (i in list) banned[list[i]] = "is banned"
    # Only ui/terminal/out.c may write to standard output, because that file redacts secrets.
    split("printf vprintf puts putchar fprintf vfprintf fputs fwrite fputc putc dprintf", list, " ")
    for (i in list) speaks[list[i]] = 1
}

function tell(rule, line, text) {
    if (only == "" || only == rule) {
        printf "%s:%d: %s\n", FILENAME, line, text
        bad = 1
    }
}

function layer_of(path) {
    sub(/\/[^\/]*$/, "", path)
    if (!(path in known))
        sub(/\/.*/, "", path)
    return path
}

FILENAME ~ /lint\/layers$/ {
    if ($1 == "layer") {
        known[$2] = 1
        may[$2, $2] = 1
        for (i = 3; i <= NF; i++) may[$2, $i] = 1
    } else if ($1 == "library") {
        pattern[++nlibs] = $2
        places[nlibs] = ""
        for (i = 3; i <= NF; i++) places[nlibs] = places[nlibs] " " $i
    }
    next
}

FNR == 1 {
    finish()
    file = FILENAME
    module = file
    sub(/^interp\//, "", module)
    ours = module != file
    folder = layer_of(module)
    in_comment = 0
    if (ours && !(folder in known))
        tell("layers", 1, "interp/" folder " is not in tests/lint/layers")
}

{ lines = FNR }

/^[ \t]*#[ \t]*include/ { include($0); next }
/^[ \t]*#[ \t]*define[ \t]+NDEBUG/ { tell("banned", FNR, "NDEBUG would disable assertions") }

{
    code = strip($0)
    if (!ours || code !~ /\(/)
        next
    while (match(code, /[A-Za-z_][A-Za-z_0-9]*[ \t]*\(/)) {
        name = substr(code, RSTART, RLENGTH - 1)
        sub(/[ \t]+$/, "", name)
        before = RSTART > 1 ? substr(code, RSTART - 1, 1) : ""
        rest = substr(code, RSTART + RLENGTH)
        if (before != "." && before != ">") {
            if (name in banned)
                tell("banned", FNR, name "() " banned[name])
            if (name in speaks && module != "ui/terminal/out.c")
                tell("banned", FNR, name "() outside ui/terminal/out.c: " (folder == "ui" || (folder, "ui") in may ? "use out_printf or another function of ui/terminal/out.h" : "return an error instead"))
            # Two calls are allowed: exit(127) in a child process whose program cannot be started, and the exit in base/arena.c when memory runs out.
            if (folder != "ui" && !((folder, "ui") in may) && module != "base/arena.c" && name ~ /^_?exit$/ && rest !~ /^127\)/)
                tell("banned", FNR, name "() below ui/")
        }
        code = rest
    }
}

# Removes the comments and the contents of strings from a line, so that a name in a comment or string does not count as a call.
function strip(s,    out, c, two, i, n) {
    if (!in_comment && s !~ /["'\/]/)
        return s
    n = length(s)
    for (i = 1; i <= n; i++) {
        c = substr(s, i, 1)
        two = substr(s, i, 2)
        if (in_comment) {
            if (two == "*/") { in_comment = 0; i++ }
        } else if (two == "/*") { in_comment = 1; i++ }
        else if (two == "//") break
        else if (c == "\"" || c == "'") {
            out = out c
            for (i++; i <= n && substr(s, i, 1) != c; i++)
                if (substr(s, i, 1) == "\\") i++
            out = out c
        } else out = out c
    }
    return out
}

function include(s,    name, outside, to, family, i, k, n, where, ok) {
    outside = s ~ /</
    name = s
    sub(/^[^<"]*[<"]/, "", name)
    sub(/[>"].*/, "", name)
    for (i = 1; i <= nlibs; i++) {
        if (!(name ~ pattern[i]) || !ours)
            continue
        ok = 0
        n = split(places[i], where, " ")
        for (k = 1; k <= n; k++) {
            if (where[k] ~ /^one-file-of:/) {
                sub(/^one-file-of:/, "", where[k])
                if (index(module, where[k]) == 1 && (!((i, k) in holder) || holder[i, k] == module)) {
                    holder[i, k] = module
                    ok = 1
                }
            } else if (index(module, where[k]) == 1)
                ok = 1
        }
        if (!ok)
            tell("libraries", FNR, "<" name "> belongs to" places[i])
    }
    if (outside || !ours)
        return
    if (name !~ /\//) {
        tell("layers", FNR, "\"" name "\": include the header with its folder")
        return
    }
    to = layer_of(name)
    family = to
    sub(/\/.*/, "", family)
    if (!((folder, to) in may) && !((folder, family "/*") in may))
        tell("layers", FNR, folder "/ may not include " to "/ (\"" name "\")")
    if (module ~ /\.h$/) {
        edge[module, ++nedges[module]] = name
        headers[module] = 1
    }
}

# Follows the headers that `from` includes and reports cycles. `path` lists the headers that led to `from`.
function walk(from, path,    i) {
    colour[from] = 1
    for (i = 1; i <= nedges[from]; i++) {
        if (colour[edge[from, i]] == 1) {
            if (only == "" || only == "layers") {
                print "interp/" from ": include cycle: " path " " edge[from, i]
                bad = 1
            }
        } else if (!colour[edge[from, i]])
            walk(edge[from, i], path " " edge[from, i])
    }
    colour[from] = 2
}

function finish() {
    if (!file || (only != "" && only != "sizes"))
        return
    if (lines > 800) {
        print file ": " lines " lines. Split the file: at most 800 are allowed"
        bad = 1
    } else if (lines > 500)
        print file ": warning: " lines " lines. Consider splitting the file"
}

END {
    finish()
    for (h in headers)
        if (!colour[h])
            walk(h, h)
    exit bad
}
