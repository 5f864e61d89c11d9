#!/usr/bin/env bash
# Millions of random keys in members with 1 GiB of memory each, beside etcd (as root; 0.4 GB of disk per million)
# KEYS=10000000 MEMBERS=1 ROUNDS=5 SECONDS=3
source "$(dirname "$0")/../lib.sh"

beside_etcd
compare large --keys "${KEYS:-10000000}" --members "${MEMBERS:-1}" --key-bytes 40 --value-bytes 180
finish
