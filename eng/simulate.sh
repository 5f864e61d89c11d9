#!/usr/bin/env bash
# Whole nodes and clusters in virtual time, a seed on each core; goes on where the last run stopped (.state/simulate).
# usage: eng/simulate.sh [seconds] [kind or all] [seed: only this one, with its last events when it fails] [workers]
source "$(dirname "$0")/environment.sh"

build_without_analyzers tests/Simulation
exec dotnet artifacts/bin/Keelson.Simulation/release/Keelson.Simulation.dll "${1:-60}" "${2:-all}" "${3:-}" "${4:-}"
