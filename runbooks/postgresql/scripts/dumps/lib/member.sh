# shellcheck shell=sh disable=SC2154
# What a side copy with dumps takes from the member. It asks the server only if MEMBER_SOCKET is set, and changes nothing there.
. ./../../lib/server.sh # include

at_member() { [ "$MEMBER_SOCKET" ] && PGHOST=$MEMBER_SOCKET PGPORT=$MEMBER_PORT PGCONNECT_TIMEOUT=10 "$@"; }

# Prints lines "initdb OPTION" and "setting NAME VALUE". The replicas, the settings and the tools of the member expect the same
# WAL files and checksums. An extension such as pg_cron needs its settings. A dump does not set the zone and the formats, with
# which the server reads `money` and fills materialized views.
print_origin() {
  "$BIN/pg_controldata" "$PGDATA" 2>/dev/null | awk -F ': *' -v version="$(read_version)" '
    /CRC checksum does not match/ { exit }
    /^Bytes per WAL segment/ { print "initdb --wal-segsize=" $2 / 1048576 }
    /^Data page checksum version/ && ($2 || version >= 18) { print "initdb --" ($2 ? "" : "no-") "data-checksums" }' |
    grep . || print_wal_size
  at_member query 2>/dev/null <<'SQL' || print_locale
select 'initdb --' || option from pg_database as d, to_jsonb(d) as j, unnest(array[
  'encoding=' || pg_encoding_to_char(encoding), 'lc-collate=' || datcollate, 'lc-ctype=' || datctype,
  case j ->> 'datlocprovider' when 'i' then 'locale-provider=icu' when 'b' then 'locale-provider=builtin' end,
  case j ->> 'datlocprovider' when 'i' then 'icu-locale=' else 'builtin-locale=' end
    || coalesce(j ->> 'datlocale', j ->> 'daticulocale')]) as option
where datname = 'template0' and option is not null
SQL
  (extension_settings=''; load_settings "$CONFIG" "$PGDATA" 2>/dev/null || true
    formats='timezone|timezone_abbreviations|datestyle|intervalstyle|default_text_search_config|lc_(monetary|numeric|time)'
    printf '%s\n' "$loaded_settings" "$extension_settings" | grep -E "^($formats|[^ ]*[.][^ ]*) " |
      sed '/^quorate[.]/d; s/^/setting /' | tac)
}

# initdb writes the locale of the databases into this setting. With C, its own choice would be SQL_ASCII.
print_locale() {
  locale=$(read_setting lc_time 2>/dev/null) || locale=C.UTF-8
  echo "initdb --locale=$locale"
  case $locale in C | POSIX) echo 'initdb --encoding=UTF8' ;; esac
}

# A server does not start unless min_wal_size holds two WAL files.
print_wal_size() {
  ! read_setting min_wal_size 2>/dev/null | grep -qxE '([0-9]|[12][0-9]|3[01]) *(MB)?' || echo 'initdb --wal-segsize=1'
}

# Prints lines "tablespace NAME OWNER LOCATION", like the scan of a dump.
print_member_tablespaces() {
  at_member query -F "$tab" -c "select 'tablespace', quote_ident(spcname), spcowner::regrole, pg_tablespace_location(oid)
    from pg_tablespace where oid >= 16384" 2>/dev/null || true
}

# print_member_roles KNOWN: prints SQL for the member's roles and passwords that the copy lacks. KNOWN is JSON, and says for each
# role whether it has a password. The replicas keep their settings, so they always need their present password.
print_member_roles() {
  { printf '%s\n' 'select $quorate$'"$1"'$quorate$ as known \gset'; cat <<'SQL'; } | at_member query
with role as (
  select *, not :'known'::jsonb ? rolname as is_new from pg_authid where oid >= 16384 or oid = 10
), grants as (
  select roleid, member, admin_option, to_jsonb(m) as j from pg_auth_members as m
  where exists (select from role where is_new and oid in (roleid, member))
), statement (rank, sql) as (
  select 1, format('create role %I', rolname) from role where is_new and rolname <> 'postgres'
  union all select 2, format('alter role %I %ssuperuser %sinherit %screaterole %screatedb %slogin %sreplication %sbypassrls
      connection limit %s', rolname, case when not rolsuper then 'no' end, case when not rolinherit then 'no' end,
      case when not rolcreaterole then 'no' end, case when not rolcreatedb then 'no' end, case when not rolcanlogin then 'no' end,
      case when not rolreplication then 'no' end, case when not rolbypassrls then 'no' end, rolconnlimit)
    || coalesce(' valid until ' || quote_literal(to_json(rolvaliduntil) #>> '{}'), '') from role where is_new
  union all select 3, format('alter role %I password %L', rolname, rolpassword) from role
    where is_new or rolreplication and not rolsuper or :'known'::jsonb ->> rolname = 'false'
      or rolname in (select usename from pg_stat_replication)
  union all select 4, format('grant %s to %s', roleid::regrole, member::regrole) || case
    when j ? 'set_option' then format(' with admin %s, inherit %s, set %s', j -> 'admin_option', j -> 'inherit_option',
      j -> 'set_option')
    when admin_option then ' with admin option' else '' end from grants
  union all select 5, format('delete from pg_db_role_setting where (setdatabase, setrole) = (0, %1$s);
      insert into pg_db_role_setting values (0, %1$s, %2$L)',
      case when setrole = 0 then '0' else quote_literal(quote_ident(rolname)) || '::regrole' end, setconfig)
    from pg_db_role_setting left join role on setrole = oid
    where setdatabase = 0 and (is_new or setrole = 0) -- 0 is ALTER ROLE ALL, which pg_dumpall omits
  union all select 6, format('comment on role %I is %L', rolname, shobj_description(oid, 'pg_authid')) from role where is_new
)
select sql || ';' from statement order by rank;
select to_regclass('pg_parameter_acl') is not null as has_rights \gset
\if :has_rights
select format('grant %s on parameter %s to %I;', privilege_type, parname, rolname)
from pg_parameter_acl, aclexplode(paracl) join pg_authid as a on a.oid = grantee
where a.oid >= 16384 and not :'known'::jsonb ? rolname;
\endif
SQL
}

# print_member_database NAME: prints SQL for the owner, locale, rights and settings, which a dump without --create lacks.
print_member_database() {
  PGDATABASE=$1 at_member "$BIN/pg_dump" -w -Fc --schema-only --exclude-schema='*' 2>/dev/null |
    "$BIN/pg_restore" --create --schema=pg_toast -f - 2>/dev/null || true
}
