#!/usr/bin/env bash
# Writes with and without the history, and reads as it grows
# COUNT=10000
source "$(dirname "$0")/../lib.sh"

count=${COUNT:-10000}
find_program
work=$(mktemp -d)
maps=api/v1/namespaces/default/configmaps
changes=apis/history.keelson/v1/namespaces/default/changes
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$work"' EXIT

# $@: flags of keelson up.
start() {
    [ -z "${server:-}" ] || { kill "$server" && wait "$server"; }
    rm -rf "$work/data"
    : >"$work/up.log"
    "$program" up --data-dir "$work/data" --api-port 0 --token-auth-file "$work/tokens.csv" "$@" >"$work/up.log" 2>&1 &
    server=$!
    until grep -q 'Ctrl+C' "$work/up.log"; do
        kill -0 "$server" 2>/dev/null || fail "keelson up exited: $(cat "$work/up.log")"
        sleep 0.2
    done
    address=$(awk '/API server/ { print $3 }' "$work/up.log")
}

call() { curl --silent --show-error --fail --insecure --header 'Authorization: Bearer bench' "$@" >/dev/null; }

# $1: what, $2: how many requests, $3: a path with a query, then curl's flags. Prints the server's CPU time for each.
measure() {
    local before
    before=$(awk '{ print $14 + $15 }' "/proc/$server/stat")
    call --parallel --parallel-max 16 --no-progress-meter "${@:4}" "$address/$3&n=[1-$2]"
    awk -v what="$1" -v count="$2" -v before="$before" -v hertz="$(getconf CLK_TCK)" \
        '{ printf "%s: %d µs of CPU\n", what, ($14 + $15 - before) / hertz * 1e6 / count }' "/proc/$server/stat"
}

# $1: what, $2: how many ConfigMaps of 1 KB.
create() {
    measure "$1" "$2" "$maps?fieldManager=bench" \
        --json "{\"metadata\":{\"generateName\":\"m-\"},\"data\":{\"a\":\"$(printf '%01000d' 0)\"}}"
}

read_among() {
    measure "ten changes of one object, among $1" 2000 "$changes?resource=configmaps&name=one"
    measure "the newest ten of the namespace, among $1" 2000 "$changes?limit=10"
}

echo 'bench,bench,1,"system:masters"' >"$work/tokens.csv"
start --history-retention 0
create "a creation without a history" "$count"

start
call --json '{"metadata":{"name":"one"}}' "$address/$maps"
for value in {1..9}; do
    call --request PUT --json "{\"metadata\":{\"name\":\"one\"},\"data\":{\"a\":\"$value\"}}" "$address/$maps/one"
done
create "a creation with a history" "$count"
read_among "$count"
create "nine times as many more" $((9 * count))
read_among $((10 * count))
