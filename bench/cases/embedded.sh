#!/usr/bin/env bash
# The embedded store beside SQLite, LiteDB and RocksDB
# ROUNDS=5 ONLY=word
source "$(dirname "$0")/../lib.sh"

build_without_analyzers bench/Embedded
program=artifacts/bin/Keelson.Bench.Embedded/release
say "compiling the store ahead of time, as in its package"
eng/ready-to-run.sh "$program"
arguments=(--rounds "$rounds" --results "$results")
for word in $only; do
    arguments+=(--case "$word")
done

exec dotnet "$program/Keelson.Bench.Embedded.dll" "${arguments[@]}"
