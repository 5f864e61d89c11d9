#!/usr/bin/env bash
# The libraries' calls on a small and a large store: a cost that outgrows its job shows as a ratio far above 1
# SIZES="5000 200000" OBJECTS="2000 20000" ONLY=embedded|replica|server|kubernetes
source "$(dirname "$0")/../lib.sh"

find_program
build_without_analyzers bench/Growth
for kind in ${only:-embedded replica server kubernetes}; do
    read -r -a sizes <<<"${SIZES:-5000 200000}"
    [ "$kind" != kubernetes ] || read -r -a sizes <<<"${OBJECTS:-2000 20000}"
    dotnet "$(output_folder Keelson.Bench.Growth)/Keelson.Bench.Growth.dll" "$program" "$kind" "${sizes[@]}"
done
