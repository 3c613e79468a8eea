# shellcheck shell=sh disable=SC2016,SC2034,SC2154
# Turns the server's messages back into English with the server's own catalogs, so that one set of rules fits each language.
# The functions read BIN, CONFIG and PGDATA.
. ./session.sh # include

# The files count too, because a server with a mistake in its settings prints none. Before it has read them, it uses LANG.
list_languages() {
  { as_postgres "$BIN/postgres" -C lc_messages -D "$CONFIG" --data-directory="$PGDATA" | sed 's/^/LANG=/'
    as_postgres grep -hs '^ *lc_messages' "$CONFIG/postgresql.conf" "$PGDATA/postgresql.auto.conf"
    cat /etc/locale.conf /etc/default/locale
  } 2>/dev/null | sed -nE "s/^ *(lc_messages|LANG|LC_MESSAGES) *=? *['\"]?([a-z]{2,3}_[A-Z]{2}).*/\2/p" | sort -u
}

# print_catalog FILE: prints "@", the English text and its translation for each message, with tabs between them.
# The format: https://www.gnu.org/software/gettext/manual/html_node/MO-Files.html
print_catalog() {
  { as_postgres od -An -v -tu4 -N 200000 "$1" | tr '\n' ' '; echo; as_postgres cat "$1" | tr '\000\n\t' '\n  '; } | LC_ALL=C awk '
    NR == 1 { split($0, word); next }
    { text[offset + 0] = $0; offset += length($0) + 1 }
    END { for (i = 1; i < word[3] && i < 12000; i++)
      print "@\t" text[word[word[4] / 4 + 2 * i + 2]] "\t" text[word[word[5] / 4 + 2 * i + 2]] }'
}

# The catalog of libc has the texts of errno.
print_catalogs() {
  catalog_version=$(as_postgres cat "$PGDATA/PG_VERSION" 2>/dev/null) || catalog_version='*'
  for language in $(list_languages || true); do
    for catalog_folder in "$BIN/../share/locale/$language" "$BIN/../share/locale/${language%_*}" \
      "/usr/share/locale/$language" "/usr/share/locale/${language%_*}"; do
      for catalog in "$catalog_folder"/LC_MESSAGES/postgres-$catalog_version.mo "$catalog_folder/LC_MESSAGES/libc.mo"; do
        case $language in en_*) ;; *) [ ! -e "$catalog" ] || print_catalog "$catalog" ;; esac
      done
    done
  done
}

# A part of an awk program with tabs as separators. It reads the lines of print_catalogs. to_english(TEXT) sets
# is_translated, and find_level(TEXT) returns the severity at the end of the text.
english_awk='
  # Splits a format into part[0..count] and the keys of its arguments, key[1..count].
  function split_format(format, part, key,   count, position, spec) {
    for (count = position = 0; match(format, /%([0-9]+[$])?[-0-9.*]*[lz]*[a-zA-Z]/); format = substr(format, RSTART + RLENGTH)) {
      part[count++] = substr(format, 1, RSTART - 1); spec = substr(format, RSTART + 1, RLENGTH - 1)
      if (spec == "m") key[count] = "m"
      else key[count] = index(spec, "$") ? substr(spec, 1, index(spec, "$") - 1) : ++position
    }
    part[count] = format
    return count
  }
  function read_arguments(text, format, argument,   part, key, count, i, at) {
    count = split_format(format, part, key)
    if (substr(text, 1, length(part[0])) != part[0]) return 0
    text = substr(text, length(part[0]) + 1)
    for (i = 1; i <= count; i++) {
      at = i == count ? length(text) - length(part[i]) + 1 : part[i] == "" ? 1 : index(text, part[i])
      if (at < 1 || substr(text, at, length(part[i])) != part[i]) return 0
      argument[key[i]] = substr(text, 1, at - 1); text = substr(text, at + length(part[i]))
    }
    return 1
  }
  function find_format(text, group, best,   i, number, argument) {
    for (i = 1; i <= group_size[group]; i++) {
      number = group_member[group, i]
      if (weight[number] > weight[best] && index(text, longest[number]) && read_arguments(text, foreign[number], argument))
        best = number
    }
    return best
  }
  function to_english(text,   best, argument, part, key, count, i, value) {
    if ((is_translated = text in english_of)) return english_of[text]
    if (!(best = find_format(text, "", find_format(text, substr(text, 1, 4), 0)))) return text
    is_translated = read_arguments(text, foreign[best], argument)
    count = split_format(english[best], part, key)
    for (text = part[i = 0]; ++i <= count; text = text value part[i]) {
      value = argument[key[i]]
      if (value in english_of) value = english_of[value]
    }
    return text
  }
  function find_level(head,   label, best) {
    for (label in level_of)
      if (length(label) > length(best) && substr(head, length(head) - length(label) + 1) == label) best = label
    return best == "" ? "" : level_of[best]
  }
  function add_format(original, translation,   part, key, count, i, group) {
    if (!(count = split_format(translation, part, key))) { english_of[translation] = original; return }
    english[++formats] = original; foreign[formats] = translation
    for (i = 0; i <= count; i++) {
      weight[formats] += length(part[i])
      if (length(part[i]) > length(longest[formats])) longest[formats] = part[i]
    }
    group = length(part[0]) < 4 ? "" : substr(part[0], 1, 4)
    if (weight[formats] > 5) group_member[group, ++group_size[group]] = formats
  }
  BEGIN {
    FS = "\t"; split("LOG WARNING ERROR FATAL PANIC DETAIL HINT CONTEXT STATEMENT", level_name, " ")
    for (n in level_name) level_of[level_name[n]] = level_name[n]
  }
  $1 == "@" {
    name = $2; sub(/: +$/, "", name)
    if (name in level_of && level_of[name] == name) { sub(/: +$/, "", $3); level_of[$3] = name }
    else if ($2 != $3) add_format($2, $3)
    next
  }
'

# shorten_login_error ERROR: prints the cause in an error of psql, in English and in one line.
# A server refuses a login before it reads the options of the client, so it uses its own language.
shorten_login_error() {
  set -- "${1%%"$line_end"*}"
  set -- "${1#psql: error: }"
  set -- "${1##* failed: }"
  # Only a message of the server has a severity.
  case $1 in *':  '*) ;; *) printf '%s\n' "$1"; return ;; esac
  { print_catalogs; printf '%s\n' "$1"; } | LC_ALL=C awk "$english_awk"'
    { gsub(/\t/, " ") }
    { if ((at = index($0, ":  ")) && find_level(substr($0, 1, at - 1))) $0 = to_english(substr($0, at + 3)); print }'
}
