#!/usr/bin/env bash
# The README's store figures, latency against load, and faults, beside etcd 3.4 and 3.5 (the default)
# ROUNDS=5 SECONDS=3 ONLY=word
source "$(dirname "$0")/../lib.sh"

beside_etcd
compare memory
servers+=("$old_etcd")
compare get put
compare curve --warmup-seconds 1
verify chaos --seed 1 --fault Kill Pause Isolate Mute CutLink --aim leader
finish
