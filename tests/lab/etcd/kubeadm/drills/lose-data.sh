#!/bin/sh
# Ends etcd, and deletes its data. The kubelet stays stopped, so that several members can lose their data at the same time.
set -e

systemctl stop kubelet
for pid in $(pidof etcd); do kill -KILL "$pid"; done
rm -r /var/lib/etcd
