# tap.awk: adds up TAP files named SUITE/JOB.tap. Fails if a test failed, or if the files contain no tests.
#   -v brief=1      one line for each suite
#   -v total=1      only the sum, on one line
#   -v results=DIR  a table with the durations from DIR/seconds, the slowest tests, the tests in DIR/flaky, and all failed and skipped tests with the reason

BEGIN { most = 8 } # maximum number of lines that the summary prints about each failure

FNR == 1 {
    room = 0
    n = split(FILENAME, path, "/")
    suite = path[n - 1]
    job = path[n]
    sub(/\.tap$/, "", job)
    if (!(suite in known)) {
        known[suite] = 1
        order[nsuites++] = suite
    }
    if (results) {
        file = FILENAME
        sub(/tap$/, "ms", file)
        if ((getline ms < file) > 0) took(suite "  " job, ms)
        close(file)
    }
}

# bats prints the duration of each test, so the summary omits the duration of the whole file.
/^(not )?ok .* in [0-9]+ms/ {
    ms = $0
    sub(/.* in /, "", ms)
    delete time[suite "  " job]
    took(suite "  " job ": " title($0), ms + 0)
}

# cmocka 1.1.5 marks a skipped test as "not ok N # SKIP name", and bats 1.8 as "ok N name # skip reason". A skipped file is "1..0 # SKIP reason".
tolower($0) ~ /^1\.\.0 +# *skip/ { skip(job, "all", reason($0)); room = 0; next }
tolower($0) ~ /^(not )?ok .*# *skip/ { skip(job, title($0), reason($0)); room = 0; next }
/^ok( |$)/ { ran[suite]++; passed[suite]++; room = 0; next }
/^not ok( |$)/ { ran[suite]++; failed[suite]++; failures[nfailures++] = suite "  " job ": " title($0); room = most; next }
/^# ---/ { room = 0 } # the full log follows, and the summary omits it
/^#/ && room { room--; failures[nfailures - 1] = failures[nfailures - 1] "\n    " substr($0, 2, 300) }

function took(what, ms) { time[what] = ms + 0 }
function skip(who, what, why) {
    skipped[suite]++
    skips[nskips++] = suite "  " who (what == "" || what == "all" ? "" : ": " what) ": " why
}
function title(line) {
    sub(/^(not )?ok *[0-9]* *(- )?/, "", line)
    sub(/ *# *(SKIP|skip).*/, "", line)
    sub(/ in [0-9]+ms$/, "", line)
    return line
}
function reason(line) {
    sub(/.*# *(SKIP|skip) */, "", line)
    return line
}
function row(name, a, b, c, d, e) { printf "%-24s %6d %7d %7d %8d %8s\n", name, a, b, c, d, e }
function slowest(n,   what, best) {
    print "\nSlowest:"
    while (n-- > 0) {
        best = ""
        for (what in time) if (best == "" || time[what] > time[best]) best = what
        if (best == "") break
        printf "%8.1f s  %s\n", time[best] / 1000, best
        delete time[best]
    }
}

END {
    for (i = 0; i < nsuites; i++) {
        s = order[i]
        if (brief)
            printf "%s: %d ran, %d passed, %d failed, %d skipped\n", s, ran[s], passed[s], failed[s], skipped[s]
        r += ran[s]; p += passed[s]; f += failed[s]; k += skipped[s]
    }
    if (results) {
        while ((getline line < (results "/seconds")) > 0) {
            split(line, word, " ")
            seconds[word[1]] = word[2]
        }
        printf "%-24s %6s %7s %7s %8s %8s\n", "suite", "ran", "passed", "failed", "skipped", "seconds"
        if ("build" in seconds) row("build", 0, 0, 0, 0, seconds["build"])
        for (i = 0; i < nsuites; i++)
            row(order[i], ran[order[i]], passed[order[i]], failed[order[i]], skipped[order[i]], seconds[order[i]])
        slowest(10)
        if (nskips) print "\nSkipped:"
        for (i = 0; i < nskips; i++) print "  " skips[i]
        while ((getline line < (results "/flaky")) > 0) print nflaky++ ? "  " line : "\nFlaky (failed, and passed when repeated alone):\n  " line
        if (nfailures) print "\nFailed:"
        for (i = 0; i < nfailures; i++) print "  " failures[i]
    }
    if (total) printf "Total: %d passed, %d failed, %d skipped\n", p, f, k
    exit f || (!r && !k)
}
