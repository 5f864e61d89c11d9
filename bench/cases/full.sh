#!/usr/bin/env bash
# The cases member, go and cluster, in one report (takes hours)
# ROUNDS=5 SECONDS=3 ONLY=word
source "$(dirname "$0")/../lib.sh"

for name in member go cluster; do
    REPORT=$report "bench/cases/$name.sh" || failed+=("$name")
done
finish
