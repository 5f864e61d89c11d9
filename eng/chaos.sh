#!/usr/bin/env bash
# Causes faults of processes, links and disks in a real cluster, and checks what its clients saw.
# usage: eng/chaos.sh [seconds] [seed] [server: another program with etcd's flags] [more options]
source "$(dirname "$0")/environment.sh"

[ -n "${3:-}" ] || eng/build.sh
build_without_analyzers jepsen-like
arguments=(--seconds "${1:-60}")
[ -z "${2:-}" ] || arguments+=(--seed "$2")
[ -z "${3:-}" ] || arguments+=(--server "$3")
exec dotnet artifacts/bin/Keelson.Chaos/release/Keelson.Chaos.dll "${arguments[@]}" "${@:4}"
