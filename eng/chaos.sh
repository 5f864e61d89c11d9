#!/usr/bin/env bash
# Causes faults of processes, links and disks in a real cluster, and checks what its clients saw.
# usage: eng/chaos.sh [seconds] [seed] [server: another program with etcd's flags] [more options]
source "$(dirname "$0")/environment.sh"

[ -n "${3:-}" ] || find_program
build_without_analyzers jepsen-like/Verify
server=${3:-$program store}
exec dotnet "$(output_folder Keelson.Chaos)/Keelson.Chaos.dll" chaos --server "$(basename "${server%% *}")=$server" \
    --seconds "${1:-60}" ${2:+--seed "$2"} --report ".state/chaos/$(date +%Y%m%d-%H%M%S)" "${@:4}"
