#!/bin/sh
# The programs of the test images. An order writes a file, a row in SQLite, and a row in each server of STORES, in this order.
# So at any instant, each count is that before it or one less.
set -e

ask() {
	case $1 in
	sqlite) sqlite3 -cmd '.timeout 60000' /data/shop.db "$2" ;;
	postgres) psql -XAtq -h /tmp -U server postgres -c "$2" ;;
	mariadb) mariadb -NB -S /tmp/socket -e "create database if not exists shop; use shop; $2" ;;
	esac
}
ask_store() { if [ "$1" = sqlite ]; then ask "$@"; else wget -qO- --post-data "$2" "$1/cgi-bin/sql" | grep -x '[0-9]*'; fi; }
answer() { printf 'Content-Type: text/plain\n\n%s\n' "$*"; }

# Like the official images, a server creates a database in an empty folder.
serve_store() {
	chown server /data
	chmod 700 /data
	httpd -h /www
	if [ "$STORE" = mariadb ]; then
		exec /usr/sbin/mariadbd --no-defaults --user=server --datadir=/data --socket=/tmp/socket --skip-grant-tables \
			--innodb-log-file-size=8M --innodb-buffer-pool-size=16M
	fi
	[ -e /data/PG_VERSION ] || su server -c 'initdb --no-sync --wal-segsize=1 -D /data'
	exec su server -c 'exec postgres -D /data -k /tmp'
}

serve_shop() {
	ask sqlite 'pragma journal_mode = wal; create table if not exists starts (id int); insert into starts values (1)' >/dev/null
	for store in sqlite ${STORES-}; do ask_store "$store" 'create table if not exists orders (id int); select 1' >/dev/null; done
	[ -z "${MAIL-}" ] || echo started | nc -w 1 "$MAIL" 2525 || true
	trap 'exit 0' TERM
	httpd -f -h /www &
	wait
}

case ${0##*/}:${1-} in
shop:serve) if [ "${STORE-}" ]; then serve_store; else serve_shop; fi ;;
shop:ping) ask "$STORE" 'select 1' ;;
sql:) said=$(ask "$STORE" "$(head -c "$CONTENT_LENGTH")") && answer "$said" ;;
order:)
	id=$(ask sqlite 'select coalesce(max(id), 0) + 1 from orders')
	echo "$id" >"/uploads/$id"
	for store in sqlite ${STORES-}; do ask_store "$store" "insert into orders values ($id); select 1" >/dev/null; done
	answer "$id" ;;
audit:)
	[ "$(ask sqlite 'pragma integrity_check')" = ok ]
	counts=$(cat /uploads/[0-9]* 2>/dev/null | wc -l)
	for store in sqlite ${STORES-}; do counts="$counts $(ask_store "$store" 'select count(*) from orders')"; done
	answer "$counts" ;;
esac
