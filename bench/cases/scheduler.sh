#!/usr/bin/env bash
# Scheduling throughput
# NODES=5000 ONLY=name
source "$(dirname "$0")/../lib.sh"

build_without_analyzers bench/Scheduler
exec dotnet artifacts/bin/Keelson.Bench.Scheduler/release/Keelson.Bench.Scheduler.dll "${NODES:-5000}" $only
