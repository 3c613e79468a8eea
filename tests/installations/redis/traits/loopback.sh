# shellcheck shell=bash disable=SC2154,SC2034
# The replicas keep the package's bind, so they accept no other machine.
# Source: https://github.com/redis/redis/issues/6858
kind=faulty
group=network
named='node2 accepts no connection'
spoil() { set_option node2 bind 127.0.0.1; }
remedy() { set_option node2 bind "127.0.0.1 $(address node2)"; }
