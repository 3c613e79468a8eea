# shellcheck shell=bash disable=SC2154,SC2034,SC2016
# The jobs that take dumps on node1. Each defines `dump_folder`, and the line `job_command`, which root runs.

dump_folder=/srv/dumps
install_job() { on node1 "install -d -m 700 $dump_folder"; }

# cron_line OPTIONS ENDING: a dump of each database, and of the roles.
cron_line() {
	job_command="now=\$(date +%Y%m%d_%H%M%S); runuser -u postgres -- pg_dumpall --globals-only >$dump_folder/roles_\$now.sql
		for name in shop postgres; do runuser -u postgres -- pg_dump \$name $1 >$dump_folder/\${name}_\$now.$2; done"
}

case $job in
autopostgresqlbackup) # https://packages.debian.org/autopostgresqlbackup
	dump_folder=/var/lib/autopostgresqlbackup job_command='PATH=/usr/sbin:$PATH autopostgresqlbackup'
	install_job() {
		on node1 'cat >/tmp/job.deb && dpkg-deb -x /tmp/job.deb /tmp/job && cp -r /tmp/job/etc /tmp/job/usr /' \
			<"$("$here/../lab/postgresql-packages" autopostgresqlbackup)"
		on node1 'sed -i "s/^MAILCONTENT=.*/MAILCONTENT=stdout/" /etc/default/autopostgresqlbackup' # the hosts send no mail
	} ;;
pg_backupcluster) # https://manpages.debian.org/pg_backupcluster
	dump_folder=/var/backups/postgresql/$version-main job_command="systemctl start pg_dump@$version-main.service"
	install_job() { :; } ;;
plain) cron_line '| gzip' sql.gz ;;
custom) cron_line -Fc dump ;;
tar) cron_line '-Ft | zstd' tar.zst ;;
directory)
	job_command="now=\$(date +%s); mkdir $dump_folder/\$now; cd $dump_folder/\$now
		runuser -u postgres -- pg_dumpall --globals-only >globals.sql
		for name in shop postgres; do (cd /; runuser -u postgres -- pg_dump -Fd -j 2 -f /tmp/\$name \$name); mv /tmp/\$name .; done" ;;
cluster) job_command="runuser -u postgres -- pg_dumpall --clean | xz -1 >$dump_folder/dump_\$(date +%d-%m-%Y_%H_%M_%S).sql.xz" ;;
esac

take_dumps() { on node1 "set -e; cd /; umask 077; export PATH=$bin:\$PATH PGPORT=$port; $job_command"; }
