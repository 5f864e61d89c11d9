#!/usr/bin/env bash
# How fast pods get nodes. usage: eng/bench-scheduler.sh [number of nodes] [names of cases]
source "$(dirname "$0")/environment.sh"

say "build bench/Scheduler (the first time takes a minute or two)"
dotnet_with_progress build bench/Scheduler -c "$configuration"
exec dotnet artifacts/bin/Keelson.Bench.Scheduler/release/Keelson.Bench.Scheduler.dll "$@"
