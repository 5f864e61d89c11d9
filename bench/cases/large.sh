#!/usr/bin/env bash
# Millions of random keys in 1 GiB of memory, beside etcd (needs root, and about 6 GB of disk for each member)
# KEYS=10000000 MEMBERS=1 ROUNDS=5 SECONDS=3
source "$(dirname "$0")/../lib.sh"

# Go's collector does not read the limit of a cgroup, and would let the heap double beyond it (golang/go, 75164).
export GOMEMLIMIT=900MiB
beside_etcd
compare large --keys "${KEYS:-10000000}" --members "${MEMBERS:-1}" --key-bytes 40 --value-bytes 180
finish
