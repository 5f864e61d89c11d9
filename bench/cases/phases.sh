#!/usr/bin/env bash
# 200,000 documents beside SQLite, each phase in a new process and warm
# ROUNDS=5 ORDERS=200000
source "$(dirname "$0")/../lib.sh"

only="" run_embedded --store phases --orders "${ORDERS:-200000}"
