#!/usr/bin/env bash
# Microbenchmarks, and the log beside FASTER's
# ONLY=word
source "$(dirname "$0")/../lib.sh"

build_without_analyzers bench/Micro
exec dotnet artifacts/bin/Keelson.Bench.Micro/release/Keelson.Bench.Micro.dll $only
