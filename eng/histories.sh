#!/usr/bin/env bash
# Takes real clusters through what operators do, checks them after each step, and shrinks a failure to its few steps.
# usage: eng/histories.sh [another keelson program] [options of `keelson-verify histories`]
source "$(dirname "$0")/environment.sh"

[ -n "${1:-}" ] || find_program
build_without_analyzers jepsen-like/Verify
server=${1:-$program}
exec dotnet "$(output_folder Keelson.Chaos)/Keelson.Chaos.dll" histories --server "keelson=${server% store} store" \
    --report ".state/chaos/histories-$(date +%Y%m%d-%H%M%S)" "${@:2}"
