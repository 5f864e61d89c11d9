#!/usr/bin/env bash
# Joining and master failover (needs root)
# ROUNDS=5 NODES=3
source "$(dirname "$0")/../lib.sh"

exec eng/masters.sh failover --rounds "$rounds" --nodes "${NODES:-3}"
