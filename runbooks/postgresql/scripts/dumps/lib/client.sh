# shellcheck shell=sh
# Reads a dump from its input. load.sh confines this script, because a dump can run programs and connect to any server.
# Arguments: `scan` or `load`, the kind, the unpacker, and the folder of a dump in the directory format.

kind=$2 unpacker=$3 folder=$4
# PostgreSQL accepts no statement of more than 1 GB, but a damaged file can be one endless line.
# shellcheck disable=SC3045 # dash, bash and BusyBox have -v
ulimit -v 4194304

# "SQLSTATE STATEMENT" of the errors that change nothing: the drops of --clean, objects that the copy has already, and the
# timeouts of a newer pg_dump.
harmless='^..... (DROP |SELECT pg_catalog.lo_unlink|ALTER .* DROP (CONSTRAINT|DEFAULT|IDENTITY)|CREATE TABLESPACE )'
harmless="$harmless|^42710 CREATE ROLE |^42P06 CREATE SCHEMA \"?public|^42P04 CREATE DATABASE \"?template1"
harmless="$harmless|^42P04 CREATE DATABASE \"?postgres|^42704 SET [a-z_]*timeout "
# The messages of the other errors can quote a row: https://www.postgresql.org/docs/15/errcodes-appendix.html
quotable='^(08|0A|23|2B|3D|3F|42[^6]|426[1-9]|53|54|55|57|58|F0)'

# pg_dump writes toc.dat first, and pg_restore takes an empty or cut file for the end of its data. The data of a table ends with
# an empty line, and a large object is listed after its file is written (pg_backup_directory.c). The file of an empty large
# object has no byte, except with gzip (pg_dump 17.12). Without -m, lz4 takes its second file for the output (lz4(1) of 1.9.4).
is_folder_whole() (
  cd "$folder" && [ -z "$(find . \( -name '[0-9]*.dat*' -o -name 'blobs*.toc*' \) -empty)" ] &&
    [ "$(find . -name '[0-9]*.dat' -exec tail -qc 2 {} + | tr -d '\n' | wc -c)" = 0 ] &&
    [ "$(find . -name 'blobs*.toc' -exec cat {} + | wc -l)" = "$(find . -name 'blob_*' | wc -l)" ] &&
    test_packed gz gzip && test_packed zst zstd && test_packed lz4 lz4 -m
)

# test_packed ENDING PROGRAM [OPTION]
test_packed() {
  ending=$1
  shift
  ! command -v "$1" >/dev/null || find . -name "*.$ending" \( ! -empty -o -name '*.gz' \) -exec "$@" -tq {} + 2>/dev/null
}

# psql loads each format, so that one rule judges the errors.
print_sql() {
  case $kind:$unpacker in
  archive:) "$BIN/pg_restore" --create -f - "$@" ${folder:+"$folder"} ;;
  archive:*) # the unpacker checks its sum at the end, which pg_restore need not read
    { "$unpacker" -dc || echo 'quorate: the unpacker has failed' >&2; } |
      { "$BIN/pg_restore" --create -f - "$@" && { [ $# != 0 ] || cat >/dev/null; }; } ;;
  *:) cat ;;
  *) "$unpacker" -dc ;;
  esac
}

# Prints the lines "role NAME", "tablespace NAME OWNER LOCATION" and "encoding NAME", with the names as SQL, and then `complete`.
# A row can look like a statement, which only creates an unused role.
scan() {
  { if [ "$kind" = archive ]; then print_sql --schema-only; else print_sql; fi && printf '\n-- quorate: the end\n'; } |
    grep -aE '^(-- (PostgreSQL database|quorate: the end)|(ALTER|GRANT|REVOKE|SET) |CREATE (DATABASE|TABLESPACE|POLICY|USER) )' |
    awk -v OFS='\t' -v kind="$kind" '
      function put(key, name) { if (name !~ /^(PUBLIC|""|pg_.*|"pg_.*)$/ && !seen[key, name]++) print key, name }
      function first(text) { return match(text, "^" word) ? substr(text, 1, RLENGTH) : "" }
      function after(words) { return match($0, words) ? substr($0, RSTART + RLENGTH) : "" }
      function put_all(key, text,  name) {
        for (; (name = first(text)) != ""; text = substr(text, length(name) + 3)) {
          put(key, name)
          if (substr(text, length(name) + 1, 2) != ", ") break
        }
      }
      BEGIN { word = "([a-z_][a-z0-9_$]*|(\"[^\"\t]+\")+)" }
      { sub(/\r$/, "") }
      /^-- PostgreSQL database (cluster )?dump$/ { begun++ }
      /^-- PostgreSQL database (cluster )?dump complete$/ { ended++ }
      /^-- quorate: the end$/ { is_read = 1 }
      /^SET client_encoding = .[A-Z0-9_]+.;$/ && !encodings++ { print "encoding", substr($4, 2, length($4) - 3) }
      /^(SET default_tablespace|CREATE DATABASE|ALTER .* SET TABLESPACE) / {
        put_all("tablespace", after("(tablespace =|TABLESPACE( =)?) "))
      }
      /^CREATE TABLESPACE / {
        location = after(" LOCATION \047"); sub(/\047.*/, "", location)
        print "tablespace", first(after("TABLESPACE ")), first(after(" OWNER ")), location
      }
      /^(ALTER|GRANT|REVOKE|CREATE POLICY|CREATE USER MAPPING|SET SESSION AUTHORIZATION) / {
        put_all("role", after(" (TO|FROM) "))
        put_all("role", after("( FOR ROLE|^ALTER ROLE| MAPPING FOR| AUTHORIZATION| GRANTED BY) "))
      }
      END { if (is_read && begun && begun == ended) print "complete" }'
}

# A dump empties search_path, so a function whose body names no schema fails:
# https://wiki.postgresql.org/wiki/A_Guide_to_CVE-2018-1058
mend() {
  [ "$NEEDS_PUBLIC" ] || { cat; return; }
  sed "s/^SELECT pg_catalog.set_config('search_path', '', false);/SET search_path = public;/"
}

# Prints "error COUNT LINE SQLSTATE STATEMENT MESSAGE" with the first error, "unfilled VIEW", "needs_public", "said TEXT" and
# `complete`. No line has a row or a password.
judge() {
  awk -v OFS='\t' -v harmless="$harmless" -v quotable="$quotable" '
    function end_error(statement) {
      if (state == "") return
      if (statement ~ /^REFRESH MATERIALIZED VIEW / && (state ~ /^08/ || state == "55000" && unfilled)) {
        print "unfilled", substr(statement, 27, length(statement) - 27); unfilled++
      } else if (state " " statement !~ harmless) {
        if (is_in_function && state ~ /^42(883|P01|704|602)/ && !lacks_path++) print "needs_public"
        sub(/ *[(\047$].*| (WITH|AS|SET) .*|;$/, "", statement)
        if (state == "42601" || statement !~ /^(ALTER|COPY|CREATE|GRANT|INSERT|REFRESH) /) statement = ""
        if (!errors++) first = line OFS state OFS substr(statement, 1, 120) OFS (state ~ quotable ? substr(message, 1, 200) : "")
      }
      state = ""
    }
    { gsub(/[\t\r]/, " ") }
    /^psql:<stdin>:[0-9]+: (ERROR|FATAL|PANIC|error): / {
      end_error("")
      if (/invalid command .(un)?restrict *$/) next # psql before August 2025
      split($0, part, ":"); line = part[3]; message = $0; is_in_function = 0
      sub(/^[^ ]* [A-Za-z]*: +/, "", message)
      state = part[4] == " error" ? "psql" : substr(message, 1, 5); message = substr(message, 8)
    }
    /^quorate: the unpacker has failed$/ { is_damaged = 1 }
    /^CONTEXT: +(SQL|PL\/pgSQL) function / { is_in_function = 1 }
    /^(psql:<stdin>:[0-9]+: )?STATEMENT: / {
      sub(/^[^S]*STATEMENT: +/, ""); sub(/ +$/, "")
      # --clean begins with a placeholder for a view in a cycle, before its types exist. The query of a real view is indented.
      # Source: createDummyViewAsClause() in pg_dump.c, seen with 15 and 17.
      if (/^CREATE OR REPLACE VIEW .* AS$/ && (getline query) > 0 && query ~ /^SELECT\r?$/) state = ""
      end_error($0)
    }
    /^(pg_restore|gzip|zstd|xz|bzip2|lz4): / && !said++ { print "said", substr($0, 1, 200) }
    /^psql:.*WARNING: .*quorate: the end$/ && !is_damaged { print "complete" }
    END { end_error(""); if (errors) print "error", errors, first }'
}

# psql goes on after an error, as in the vendor's procedure. The last statement shows that it has read the whole dump.
load() {
  [ -z "$folder" ] || is_folder_whole || { echo 'pg_restore: one of its files is empty or cut' >&2; return; }
  last="set client_min_messages = warning; do 'begin raise warning ''quorate: the end''; end';"
  { print_sql && printf '\n%s\n' "$last"; } | mend |
    "$BIN/psql" -Xqw -o /dev/null -v ECHO=errors -v VERBOSITY=verbose -f -
}

case $1 in
scan) scan 2>&1 | sed -E 's/^(pg_restore|gzip|zstd|xz|bzip2|lz4): /said\t&/' ;;
# A program of the dump can keep the pipe open.
load) { load; printf '\nquorate: psql has ended\n' >&2; } 2>&1 >/dev/null | sed '/^quorate: psql has ended$/q' | judge ;;
esac
