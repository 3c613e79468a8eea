# shellcheck shell=sh
# Arguments: WORK. Decides what a restore does with each place in the file `orders`, which has these rows:
#   replace SOURCE TARGET VOLUME   it gets the backup in any case
#   project SOURCE TARGET          it gets the entries that it lacks
#   shared SOURCE TARGET           it gets the backup only if it is empty
#   skip SOURCE                    it is excluded
# Prints the rows `replace`, "differs TARGET" for a path that stays different, and "lacks SOURCE TARGET COUNT" if it lacks files.
# Without the fetched backup, it prints "unfetched". It needs listing.sh.
export LC_ALL=C
tab=$(printf '\t') newline='
'
cd "$1" || exit
[ -d data/tree ] || { echo unfetched; exit; }
places=$newline$(grep -v '^skip' orders | cut -f 2)$newline
skipped=$newline$(grep '^skip' orders | cut -f 2)$newline
# The exchange first takes back that of a restore which was given up, so these targets do not show their own contents.
switched=$newline$(grep -s '^folder' ../switch/rows | cut -f 2)$newline

has_line() { case $1 in *"$newline$2$newline"*) ;; *) return 1 ;; esac; }
has_place_inside() { case $places in *"$newline$1/"*) ;; *) return 1 ;; esac; }
print_path() { printf '%s\t%s\n' "$1" "$(printf %s "$2" | tr '\t\n' '??')"; }

# Docker creates a folder, with its parents, in the place of a missing path. Another disk can be mounted below.
is_empty() {
  exists "$1" || return 0
  is_folder "$1" || return 1
  kinds=$(find "$1/" -name '.quorate-*' -prune -o -type d -printf '%D\n' -o -printf 'file\n' -quit) &&
    [ "$(echo "$kinds" | sort -u | wc -l)" = 1 ]
}

# has_same_contents SAVED PRESENT: reads only the files whose times differ.
has_same_contents() {
  list_entries "$1" '%T@ %P\0' '' >saved.list
  list_entries "$2" '%T@ %P\0' '' >present.list
  comm -z -23 saved.list present.list | cut -z -d ' ' -f 2- | xargs -0r sh -c '
    saved=$1 present=$2
    shift 2
    for inner; do cmp -s "$saved${inner:+/$inner}" "$present${inner:+/$inner}" || exit 255; done' sh "$1" "$2" 2>/dev/null
}

count_lacking() {
  list_entries "$1" '%P\0' '' >saved.list
  list_entries "$2" '%P\0' '' >present.list 2>/dev/null
  comm -z -23 saved.list present.list | tr -cd '\0' | wc -c
}

compare() {
  if exists "$2" && has_same_entries "data/tree$1" "$2" && has_same_contents "data/tree$1" "$2"; then return 0; fi
  print_path differs "$2"
  count=$(count_lacking "data/tree$1" "$2")
  [ "$count" = 0 ] || printf 'lacks\t%s\t%s\t%s\n' "$place" "$place_target" "$count"
}

name_if_new() {
  exists "data/tree$1/$3" || has_line "$skipped" "$1/$3" || [ "$3" = lost+found ] || print_path differs "$2/$3"
}

# decide_entry SOURCE TARGET NAME: a row cannot have a tab or a line end in a name.
decide_entry() {
  if has_line "$places" "$1/$3"; then return 0; fi
  if has_line "$skipped" "$1/$3" && exists "$2/$3"; then return 0; fi
  case $role$3 in
  shared* | *"$tab"* | *"$newline"*) decide "$1/$3" "$2/$3" false ;;
  *) decide "$1/$3" "$2/$3" true ;;
  esac
}

# decide SOURCE TARGET MAY_FILL: old files can damage the data of another program, so a folder with files stays as it is.
decide() {
  if [ "$3" = true ] && { has_line "$switched" "$2" || is_empty "$2"; }; then
    printf 'replace\t%s\t%s\t-\n' "$1" "$2"
  elif is_folder "data/tree$1" && is_folder "$2" && { [ "$role$1" = "project$place" ] || has_place_inside "$1"; }; then
    each_entry "data/tree$1" decide_entry "$1" "$2"
    each_entry "$2" name_if_new "$1" "$2"
  else
    compare "$1" "$2"
  fi
}

while IFS=$tab read -r role place place_target volume; do
  case $role in
  replace) printf 'replace\t%s\t%s\t%s\n' "$place" "$place_target" "$volume" ;;
  project | shared) decide "$place" "$place_target" true </dev/null ;;
  esac
done <orders
