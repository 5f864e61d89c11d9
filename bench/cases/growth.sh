#!/usr/bin/env bash
# The libraries' calls on a small and a large store: a cost that outgrows its job shows as a ratio far above 1
# SIZES="5000 200000" ONLY=embedded|replica|server
source "$(dirname "$0")/../lib.sh"

find_program
build_without_analyzers bench/Growth
read -r -a sizes <<<"${SIZES:-5000 200000}"
for kind in ${only:-embedded replica server}; do
    dotnet "$(output_folder Keelson.Bench.Growth)/Keelson.Bench.Growth.dll" "$program" "$kind" "${sizes[@]}"
done
