#!/usr/bin/env bash
# The store without and with some flags, in which {folder} is a member's own
# FLAGS='--peer-auto-tls' MEMBERS=1 ROUNDS=5 SECONDS=3 ONLY=word
source "$(dirname "$0")/../lib.sh"

[ -n "${FLAGS:-}" ] || fail "expected the flags to compare, as in FLAGS='--peer-auto-tls'"
find_store
servers=("without=$store" "with=$store $FLAGS")
compare put get --members "${MEMBERS:-1}"
paced put 1000 --members "${MEMBERS:-1}"
finish
