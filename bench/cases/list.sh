#!/usr/bin/env bash
# This list
source "$(dirname "$0")/../lib.sh"

for script in bench/cases/*.sh; do
    awk -v name="$(basename "$script" .sh)" \
        '!/^#/ { exit } NR > 1 { printf "  %-13s%s\n", name, substr($0, 3); name = "" }' "$script"
done
