# shellcheck shell=sh disable=SC2154
# Prints the folders with the member's tables. Another version can share the folder of a tablespace.
list_tables() {
  list_folders "$PGDATA" | while read -r link folder; do
    case $link in
    .) echo "$folder/base" ;;
    pg_tblspc/*) find "$folder" -mindepth 1 -maxdepth 1 -name "PG_$(read_version)_*" 2>/dev/null || true ;;
    esac
  done
}
