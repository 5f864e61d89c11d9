#!/usr/bin/env bash
# A million documents with two indexes, beside SQLite and LiteDB
# ROUNDS=5 ONLY=store
source "$(dirname "$0")/../lib.sh"

build_without_analyzers bench/Embedded
program=$(output_folder Keelson.Bench.Embedded)
say "compiling the store ahead of time, as in its package"
eng/ready-to-run.sh "$program"
arguments=(--rounds "$rounds" --results "$results")
for word in $only; do
    arguments+=(--store "$word")
done

exec dotnet "$program/Keelson.Bench.Embedded.dll" documents "${arguments[@]}"
