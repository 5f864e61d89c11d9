#!/usr/bin/env bash
# Beside etcd, with the frames that its Go client sends
# ROUNDS=5 SECONDS=3 ONLY=word
source "$(dirname "$0")/../lib.sh"

beside_etcd
for workload in put get get-serializable watch lease-once; do
    compare "$workload" --client go
done
compare put --shape 1x1 --client go
compare put get --client go --members 3 --through everyone
finish
