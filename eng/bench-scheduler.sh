#!/usr/bin/env bash
# How fast pods get nodes. usage: eng/bench-scheduler.sh [number of nodes] [names of cases]
source "$(dirname "$0")/environment.sh"

build_without_analyzers bench/Scheduler
exec dotnet artifacts/bin/Keelson.Bench.Scheduler/release/Keelson.Bench.Scheduler.dll "$@"
