#!/usr/bin/env bash
# The embedded store beside SQLite, LiteDB and RocksDB
# ROUNDS=5 ONLY=word
source "$(dirname "$0")/../lib.sh"

run_embedded --case
