#!/bin/sh
# Starts the kubelet, and waits until it has started etcd once more. An empty member can end at once.
set -e

touch /run/restarted
systemctl start kubelet
until find /var/log/pods/*etcd*/etcd -newer /run/restarted -size +0 -name '*.log' | grep -q .; do sleep 0.2; done
