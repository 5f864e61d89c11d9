#!/usr/bin/env bash
# The hybrid cache and the SignalR backplane beside Microsoft's for Redis
# ROUNDS=5 SECONDS=3 REDIS=path
source "$(dirname "$0")/../lib.sh"

redis=$(command -v "${REDIS:-redis-server}") ||
    fail "expected redis-server, found none: install Debian's package of that name, or name one with REDIS=PATH"
find_program
build_without_analyzers bench/ScaleOut
exec dotnet "$(output_folder Keelson.Bench.ScaleOut)/Keelson.Bench.ScaleOut.dll" \
    "$program" "$redis" "$rounds" "$seconds" "$results"
