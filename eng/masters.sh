#!/usr/bin/env bash
# Three masters and their nodes in network namespaces: under faults, during a rollout, or measured.
# usage: eng/masters.sh masters|rollout|failover|arbiter|homes|idle [options]
source "$(dirname "$0")/environment.sh"

[ "$(id -u)" = 0 ] || fail "machines in network namespaces need root"
find_program
[[ " $* " != *" homes "* && " $* " != *" masters "* ]] || eng/peers.sh
build_without_analyzers jepsen-like/Masters
[[ " $*" == *" --program"* ]] || set -- "$@" --program "$program"
exec dotnet "$(output_folder Keelson.Chaos.Masters)/Keelson.Chaos.Masters.dll" "$@"
