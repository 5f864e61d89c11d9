#!/usr/bin/env bash
# The remote store's client beside dotnet-etcd
# ROUNDS=5
source "$(dirname "$0")/../lib.sh"

eng/peers.sh
build_without_analyzers bench/Embedded
exec dotnet "$(output_folder Keelson.Bench.Embedded)/Keelson.Bench.Embedded.dll" \
    remote etcd=.peers/bin/etcd --rounds "$rounds" --results "$results"
