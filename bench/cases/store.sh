#!/usr/bin/env bash
# The README's store figures, latency against load, and faults, beside etcd 3.4 and 3.5 (the default)
# ROUNDS=5 SECONDS=3 ONLY=word
source "$(dirname "$0")/../lib.sh"

beside_etcd
compare memory
paced put 100 --members 3
paced put 1000
paced get 1000
[ -n "${ETCD:-}" ] || servers+=("$(etcd_at .peers/etcd-server-bookworm/usr/bin/etcd)")
compare get put
compare curve --warmup-seconds 1
faults=(Kill Pause)
if unshare --net ip link add probe type bridge 2>/dev/null; then
    faults+=(Isolate Mute CutLink)
else
    warn "no links are cut: that needs root and ip"
fi
verify chaos --seed 1 --fault "${faults[@]}" --aim leader
finish
