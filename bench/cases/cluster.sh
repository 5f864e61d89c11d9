#!/usr/bin/env bash
# Three members beside etcd: writes, reads, failover, catch-up
# ROUNDS=5 SECONDS=3 ONLY=word
source "$(dirname "$0")/../lib.sh"

beside_etcd
for workload in put get watch txn; do
    compare "$workload" --members 3
done
# A new cluster prepares its log segments in the first twenty seconds under load. This one has done so.
compare put --members 3 --warmup-seconds 20 --warmup-operations 100000000
paced put 1000 --members 3
compare put --members 3 --shape 1x1
compare put --members 3 --through everyone
compare follower-reads
compare catch-up
rounds=$((10 * rounds)) compare failover
rounds=$((10 * rounds)) compare handover

servers=("${etcd/=/-fast=} $fast_timers" "${keelson/=/-fast=} $fast_timers")
rounds=$((10 * rounds)) compare failover
for server in "$keelson" "$etcd"; do
    servers=("$server" "${server/=/-tls=} --peer-auto-tls")
    compare put --members 3
done
finish
