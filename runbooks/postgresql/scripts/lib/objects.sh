# shellcheck shell=sh disable=SC2154
# Lists what a restore affects, in production or in a side copy.
. ./json.sh # include

# ask_each CLIENT QUERY: asks each database that answers.
ask_each() {
  "$1" -d postgres -c 'select datname from pg_database where datallowconn order by 1' | while IFS= read -r database; do
    (export PGDATABASE="$database"; "$1" -c "$2" 2>/dev/null </dev/null) || true
  done
}

# add_rows CLIENT MOST: adds the roles, a line "TABLES ROWS DATABASE" for each database, and a line "ROWS -MARKS DATABASE.TABLE"
# for the MOST largest tables. The marks: o has an owner other than postgres, r has rights, i has an index, u is unlogged.
# The rows are the planner's estimate, which costs no scan. A dump lacks the tables of extensions.
add_rows() {
  add_lines roles "$("$1" -d postgres -c 'select quote_ident(rolname) from pg_roles where oid >= 16384 order by 1')"
  add_lines with_password "$("$1" -d postgres -c 'select quote_ident(rolname) from pg_authid
    where oid >= 16384 and rolpassword is not null order by 1' 2>/dev/null)"
  tables="select c.oid, relname, relnamespace, relowner, relacl, relpersistence,
      case when reltuples > 0 then reltuples::int8 else pg_catalog.pg_stat_get_live_tuples(c.oid) end as n
    from pg_catalog.pg_class as c where relkind = 'r' and relpersistence <> 't'
      and not exists (select from pg_catalog.pg_depend where objid = c.oid and deptype = 'e')"
  add_lines rows "$(ask_each "$1" "select count(*) || ' ' || coalesce(sum(n), 0) || ' ' || current_database()
    from ($tables) as t where oid >= 16384 and relpersistence = 'p'")"
  add_lines tables "$(ask_each "$1" "select concat(n, ' -', case when relowner <> 10 then 'o' end,
      case when oid >= 16384 and relacl <> pg_catalog.acldefault('r', relowner) then 'r' end,
      case when t.oid in (select indrelid from pg_catalog.pg_index where indisvalid) then 'i' end,
      nullif(relpersistence, 'p'), ' ', current_database(), '.', relnamespace::regnamespace, '.', relname)
    from ($tables) as t where oid >= 16384 or relname = 'pg_largeobject' and n > 0" | sort -k 1,1nr -k 3 | head -n "$2")"
}

# add_objects CLIENT: the function CLIENT runs psql. Adds the databases, those that are unusable, and what a restore loses.
# The limit -2 marks an interrupted DROP DATABASE. psql would read a name with = in its arguments as a login.
add_objects() {
  unusable='' unlogged=''
  databases=$("$1" -d postgres -c "select case when datconnlimit = -2 then 'invalid' when datallowconn then 'open'
    else 'closed' end || ' ' || datname from pg_database order by datname")
  while read -r condition database; do
    case $condition in
    open)
      if said=$(export PGDATABASE="$database"; "$1" -c "select current_database() || '.' || relname from pg_catalog.pg_class
        where relpersistence = 'u' and relkind = 'r' order by 1 limit 20" 2>&1 </dev/null); then
        unlogged="$unlogged$(printf '%s\n' "$said" | grep -vE '^(WARNING|DETAIL|HINT):' || true)$line_end"
      else
        said=$(printf '%s\n' "$said" | sed -E 's/^.*(ERROR|FATAL): +//; q')
        unusable="$unusable$database refuses a login or a query: $(printf %.200s "$said")$line_end"
      fi ;;
    esac
  done <<END
$databases
END
  subscriptions=$("$1" -d postgres -c 'select subname from pg_subscription where subenabled order by 1')
  slots=$("$1" -d postgres -c "select slot_name from pg_replication_slots where slot_type = 'logical' and not temporary")
  add_lines databases "$(printf '%s\n' "$databases" | sed -nE 's/^(open|closed) //p')"
  add_lines invalid "$(printf '%s\n' "$databases" | sed -n 's/^invalid //p')"
  add_lines unusable "$unusable"
  add_lines unlogged "$unlogged"
  add_lines subscriptions "$subscriptions"
  add_lines logical_slots "$slots"
}
