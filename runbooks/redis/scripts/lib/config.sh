# shellcheck shell=sh disable=SC2154
# Reads the configuration as the server will read it at its next start.

newline='
'

# get_last VARIABLE TEXT PREFIX [DEFAULT]: sets the variable to the rest of the last line with this prefix.
# A run reads each member many times. So the functions get_… and has_… start no process, unlike $(…).
get_last() {
  last_value=${4-}
  case $2 in *"$3"*)
    set -f
    outer_separators=$IFS IFS=$newline
    for last_line in $2; do
      case $last_line in "$3"*) last_value=${last_line#"$3"} ;; esac
    done
    IFS=$outer_separators
    set +f ;;
  esac
  eval "$1=\$last_value"
}

# find_last TEXT PREFIX [DEFAULT]: prints this value.
find_last() { get_last last_value "$@"; printf '%s\n' "$last_value"; }

# option NAME [DEFAULT] prints the last value in $lines, and get_option VARIABLE NAME [DEFAULT] sets a variable to it.
option() { find_last "$lines" "$1 " "${2-}"; }
get_option() { get_last "$1" "$lines" "$2 " "${3-}"; }

# has_option NAME [VALUE]: whether the option has this value, or else any value.
has_option() { get_option last_value "$1"; [ "$last_value" ] && [ "$last_value" = "${2-$last_value}" ]; }

# options NAME: prints all values.
options() (
  set -f
  IFS=$newline
  for line in $lines; do
    case $line in "$1 "*) printf '%s\n' "${line#"$1 "}" ;; esac
  done
)

# Sets `lines` to the options of the main file, its included files and the command line. "@role FILE" follows each replicaof,
# "@file FILE" ends each file, and "@missing FILE" names an included file that does not exist.
# `dir` changes the folder at once, so it is the base of later relative paths.
read_config() {
  lines=$launch_lines
  get_option folder @workingdirectory /
  get_option main_file @config
  main_file=${config:-$main_file}
  case $main_file in /* | '') ;; *) main_file=${folder%/}/$main_file ;; esac
  lines=$(LAUNCH_LINES=$launch_lines awk "$awk_words"'
    function absolute(path) { sub(/^\.(\/|$)/, "", path); return path ~ /^\// ? path : folder "/" path }
    function print_file(file, depth,  line, word, n, name) {
      while (depth < 10 && (getline line <file) > 0) {
        if (line !~ /^[ \t]*[A-Za-z]/) continue
        n = split_words(line, word)
        name = tolower(word[1])
        if (name == "dir" || name == "include") word[2] = absolute(word[2])
        name = print_option(word, 1, n)
        if (name == "dir") folder = word[2]
        if (name == "replicaof") print "@role " file
        if (name == "include") print_included(word[2], depth + 1)
      }
      close(file)
      print "@file " file
    }
    function print_included(pattern, depth,  list, other, others, count, i) {
      list = pattern
      gsub(/[^][A-Za-z0-9*?\/._-]/, "\\\\&", list)
      list = "ls -d " list " 2>/dev/null"
      for (count = 0; (list | getline other) > 0;) others[++count] = other
      close(list)
      if (!count && pattern !~ /[*?[]/) print "@missing " pattern
      for (i = 1; i <= count; i++) print_file(others[i], depth)
    }
    BEGIN {
      folder = ARGV[2]; print "dir " folder
      if (ARGV[1] != "") print_file(ARGV[1], 0)
      n = split(ENVIRON["LAUNCH_LINES"], launch_line, "\n")
      for (i = 1; i <= n; i++) if (sub(/^include /, "", launch_line[i])) print_included(absolute(launch_line[i]), 1)
    }' "$main_file" "$folder")
  lines=$lines$newline$launch_lines
}

# Prints "ADDRESS PORT", or nothing for a primary.
stored_role() {
  get_option stored replicaof
  case $stored in [Nn][Oo]' '[Oo][Nn][Ee]) ;; *) echo "$stored" ;; esac
}

# Prints the data files that exist, relative to the data folder. Other servers can use the same folders.
list_data_files() (
  cd "$data" 2>/dev/null || return 0
  get_option snapshot dbfilename dump.rdb
  get_option log appendfilename appendonly.aof
  get_option log_folder appenddirname appendonlydir
  for file in "$snapshot" "$log" "$log_folder/$log".*; do
    [ ! -f "$file" ] || printf '%s\n' "$file"
  done
)

# Prints a line "BYTES WRITTEN PLACED CREATED NAME" for each data file. The time of creation is 0 if it is not known.
stat_data_files() (
  files=$(list_data_files) IFS=$newline
  [ "$files" ] && cd "$data" || exit 0
  set -f
  # shellcheck disable=SC2086 # one word for each line
  stat -Lc '%s %Y %Z %W %n' -- $files 2>/dev/null || true
)

# Sets `file_lines` to these lines, and `file_bytes` to the sum of the sizes.
measure_data_files() {
  file_lines=$(stat_data_files) file_bytes=0
  while read -r bytes _; do file_bytes=$((file_bytes + ${bytes:-0})); done <<END
$file_lines
END
}
