#!/usr/bin/env bash
# Three masters and their nodes in network namespaces: under faults, during a rollout, or measured.
# usage: eng/masters.sh masters|rollout|failover|arbiter [options]
source "$(dirname "$0")/environment.sh"

[ "$(id -u)" = 0 ] || fail "machines in network namespaces need root"
eng/build.sh
build_without_analyzers jepsen-like
exec dotnet artifacts/bin/Keelson.Chaos/release/Keelson.Chaos.dll "$@"
