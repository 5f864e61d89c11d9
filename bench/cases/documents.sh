#!/usr/bin/env bash
# A million documents with two indexes, beside SQLite and LiteDB
# ROUNDS=5 ONLY=store
source "$(dirname "$0")/../lib.sh"

run_embedded --store documents
