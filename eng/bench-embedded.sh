#!/usr/bin/env bash
# The store inside a program beside others. usage: eng/bench-embedded.sh [words that a case's name contains]
# ROUNDS=n in the environment: how often everything is measured.
source "$(dirname "$0")/environment.sh"

say "build bench/Embedded (the first time takes a minute or two)"
dotnet_with_progress build bench/Embedded -c "$configuration"
program=artifacts/bin/Keelson.Bench.Embedded/release
say "compile the store ahead of time, as in its package"
eng/ready-to-run.sh "$program"
arguments=(--rounds "${ROUNDS:-5}")
for word in "$@"; do
    arguments+=(--case "$word")
done

exec dotnet "$program/Keelson.Bench.Embedded.dll" "${arguments[@]}"
