#!/usr/bin/env bash
# One member beside etcd, in all workloads (takes an hour or two)
# ROUNDS=5 SECONDS=3 ONLY=word
source "$(dirname "$0")/../lib.sh"

beside_etcd
for workload in put get; do
    for shape in 1x1 1x8 4x16 64x1 4x64; do
        compare "$workload" --shape "$shape" --traced
    done
done
for workload in txn get-serializable watch lease lease-once mixed; do
    compare "$workload"
done
# A page of a million keys costs etcd a quarter of a second: more in flight would only measure its queue.
for workload in list count; do
    compare "$workload" --shape 1x4
done
for scenario in memory restart compaction versions deletion lease-end long-transaction long-comparison; do
    compare "$scenario"
done
finish
