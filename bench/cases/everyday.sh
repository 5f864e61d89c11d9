#!/usr/bin/env bash
# Memory and CPU from an empty member to saturation, beside etcd and a bare loop of the same system calls
# ROUNDS=5 SECONDS=20
source "$(dirname "$0")/../lib.sh"

beside_etcd
build_without_analyzers bench/Everyday
exec dotnet "$(output_folder Keelson.Bench.Everyday)/Keelson.Bench.Everyday.dll" \
    "$rounds" "${ROUND_SECONDS:-20}" .state/bench/everyday "$results" "${servers[@]}"
