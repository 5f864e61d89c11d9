#!/usr/bin/env bash
# Replication beside DotNext.Net.Cluster
# ROUNDS=5 SECONDS=3 ONLY=word
source "$(dirname "$0")/../lib.sh"

# Both run on the .NET runtime, so that it is no comparison of compilers, and without code that counts for the JIT.
export DOTNET_TieredPGO=0
require_sdk
build_without_analyzers src/Cli
build_without_analyzers bench/Consensus
dotnext="dotnext=$(output_folder Keelson.Bench.Consensus)/Keelson.Bench.Consensus"
keelson="keelson=$(output_folder Keelson.Cli)/keelson store"
servers=("$dotnext" "$keelson")
for shape in 4x16 1x1; do
    compare put --shape "$shape" --members 3 --value-bytes 247 --warmup-seconds 30 --warmup-operations 100000000
done
rounds=$((5 * rounds)) compare failover
servers=("${dotnext/=/-fast=} $fast_timers" "${keelson/=/-fast=} $fast_timers")
rounds=$((5 * rounds)) compare failover
finish
