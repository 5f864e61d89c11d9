#!/usr/bin/env bash
# How soon nodes behind NATs are reached again after a fault (needs root)
# ROUNDS=5
source "$(dirname "$0")/../lib.sh"

exec eng/masters.sh homes --rounds "$rounds"
