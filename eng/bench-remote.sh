#!/usr/bin/env bash
# The remote store beside dotnet-etcd, as clients of one real etcd. usage: eng/bench-remote.sh rounds
source "$(dirname "$0")/environment.sh"

eng/peers.sh
build_without_analyzers bench/Embedded
exec dotnet "$(output_folder Keelson.Bench.Embedded)/Keelson.Bench.Embedded.dll" remote etcd --rounds "$1"
