# shellcheck shell=sh disable=SC2154,SC2034
# Names the files of a running server. The function `ask_names` runs psql.

# name_place TABLESPACE/DATABASE/FILE: sets `database`, `table` and `table_kind` (relkind). The long values of a table have their
# own file. `is_unused` is yes if the server has answered, and no table has this file.
name_place() {
  numbers=${1#*/} table='' is_unused=yes
  database=$(ask_names postgres "select datname from pg_database where oid = ${numbers%/*}") || is_unused=''
  [ -z "$database" ] || table=$(ask_names "$database" "select relkind::text || oid::regclass from pg_class,
    pg_filenode_relation(${1%%/*}, ${1##*/}) as file where file in (oid, reltoastrelid) and relkind <> 't'" 2>/dev/null) ||
    is_unused=''
  [ -z "$table" ] || is_unused=''
  table_kind=${table%"${table#?}"} table=${table#?}
}
