# shellcheck shell=bash disable=SC2154,SC2034
# A failover has begun a new timeline since the backup.
# Source: https://www.postgresql.org/docs/15/continuous-archiving.html#BACKUP-TIMELINES
after_backup() {
	crash_server node1
	run_quorate failover repair --approve postgresql/failover --yes
	follow_screens failover
	expect node2 find_primary
	within 60 cluster_works
}
