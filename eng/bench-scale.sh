#!/usr/bin/env bash
# What many nodes and pods cost a whole control plane; bench/README.md describes the load and the variables.
# usage: eng/bench-scale.sh [flag ...]     --help lists the flags
source "$(dirname "$0")/environment.sh"

[ -n "${SERVER:-}" ] || eng/build.sh
build_without_analyzers bench/Scale

arguments=()
for name in NODES MODE; do
    [ -z "${!name:-}" ] || { IFS=', ' read -ra values <<<"${!name}" && arguments+=("--${name,,}" "${values[@]}"); }
done
for name in MASTERS PODS IDLE STEADY CHURN DEADLINE SERVER KUBERNETES RESULTS; do
    [ -z "${!name:-}" ] || arguments+=("--${name,,}" "${!name}")
done
[ "${RESTART:-0}" = 0 ] || arguments+=(--restart)

# Each node has two connections.
ulimit -n "$(ulimit -Hn)"
export OPENSSL_CONF=$PWD/bench/Scale/openssl.cnf
exec dotnet "$(output_folder Keelson.Bench.Scale)/Keelson.Bench.Scale.dll" "${arguments[@]}" "$@"
