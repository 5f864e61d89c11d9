#!/usr/bin/env bash
# The store inside a program beside others. usage: eng/bench-embedded.sh [words that a case's name contains]
# ROUNDS=n in the environment: how often everything is measured.
source "$(dirname "$0")/environment.sh"

build_without_analyzers bench/Embedded
program=artifacts/bin/Keelson.Bench.Embedded/release
say "compiling the store ahead of time, as in its package"
eng/ready-to-run.sh "$program"
arguments=(--rounds "${ROUNDS:-5}")
for word in "$@"; do
    arguments+=(--case "$word")
done

exec dotnet "$program/Keelson.Bench.Embedded.dll" "${arguments[@]}"
