#!/usr/bin/env bash
# Two masters with a distant arbiter (needs root)
# ROUNDS=5
source "$(dirname "$0")/../lib.sh"

exec eng/masters.sh arbiter --rounds "$rounds"
