#!/usr/bin/env bash
# A whole control plane under many nodes and pods
# NODES=100,1000 PODS=3000 MODE=kubelet (or agent) KUBERNETES=folder RESULTS=folder
# IDLE=20 STEADY=20 CHURN=0 REST=300 (0 for no control) MASTERS=1 TUNNELS=0 RESTART=0 DEADLINE=1800
source "$(dirname "$0")/../lib.sh"

find_program
SERVER=$program
build_without_analyzers bench/Scale

arguments=()
for name in NODES MODE; do
    [ -z "${!name:-}" ] || { IFS=', ' read -ra values <<<"${!name}" && arguments+=("--${name,,}" "${values[@]}"); }
done
for name in MASTERS PODS IDLE STEADY CHURN REST DEADLINE SERVER KUBERNETES RESULTS; do
    [ -z "${!name:-}" ] || arguments+=("--${name,,}" "${!name}")
done
[ "${TUNNELS:-0}" = 0 ] || arguments+=(--tunnels)
[ "${RESTART:-0}" = 0 ] || arguments+=(--restart)

# Each node has two connections, and perhaps tunnels.
ulimit -n "$(ulimit -Hn)"
export OPENSSL_CONF=$PWD/bench/Scale/openssl.cnf
exec dotnet "$(output_folder Keelson.Bench.Scale)/Keelson.Bench.Scale.dll" "${arguments[@]}" "$@"
