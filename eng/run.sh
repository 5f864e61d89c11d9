#!/usr/bin/env bash
# Runs everything in one process, with its data in ./data. Pods run in real containers where that is possible.
# RUNTIME=none     simulated nodes instead, and nothing is installed or started beside it
# RUNTIME=SOCKET   the container runtime that listens there
# KEEP_PODS=1      containers go on after Ctrl+C, and the next start finds them
source "$(dirname "$0")/environment.sh"

prepare_program out/run
data=$PWD/data
runtime=${RUNTIME:-}
containerd=''
mkdir -p "$data"

if [ -z "$runtime" ]; then
    for socket in /run/containerd/containerd.sock /run/crio/crio.sock /run/cri-dockerd.sock; do
        [ -S "$socket" ] && [ -w "$socket" ] && runtime=$socket && break
    done
fi
if [ -z "$runtime" ]; then
    # Sets runtime and containerd, or says why it cannot.
    source eng/containerd.sh
fi

arguments=(--data-dir "$data")
[ -z "$runtime" ] || [ "$runtime" = none ] || arguments+=(--container-runtime-endpoint "$runtime")
[ -z "${KEEP_PODS:-}" ] || arguments+=(--keep-pods)
# The program ends its pods before it ends, and for that it needs containerd.
trap 'kill -TERM "$server" 2>/dev/null' INT TERM
"$program" up "${arguments[@]}" &
server=$!
status=0
while kill -0 "$server" 2>/dev/null; do
    wait "$server" && status=0 || status=$?
done
if [ -n "$containerd" ]; then
    kill "$containerd" 2>/dev/null || true
    wait "$containerd" 2>/dev/null || true
fi
[ "$status" -ne 1 ] || [ "$runtime" = none ] || warn "if the container runtime failed, try: make run RUNTIME=none"
exit "$status"
