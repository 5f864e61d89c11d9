#!/usr/bin/env bash
# Writes with and without the history, and reads as it grows
# COUNT=10000
source "$(dirname "$0")/../lib.sh"

count=${COUNT:-10000}
prepare_work
maps=api/v1/namespaces/default/configmaps
changes=apis/history.keelson/v1/namespaces/default/changes

# $1: what, $2: how many requests, $3: a path with a query, then curl's flags. Prints the server's CPU time for each.
measure() {
    local before && before=$(used)
    call --parallel --parallel-max 16 --no-progress-meter "${@:4}" "$address/$3&n=[1-$2]"
    echo "$1: $((($(used) - before) * 10000 / $2)) µs of CPU"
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

start_up --history-retention 0
create "a creation without a history" "$count"

stop_up
rm -rf "$work/data"
start_up
call --json '{"metadata":{"name":"one"}}' "$address/$maps"
for value in {1..9}; do
    call --request PUT --json "{\"metadata\":{\"name\":\"one\"},\"data\":{\"a\":\"$value\"}}" "$address/$maps/one"
done
create "a creation with a history" "$count"
read_among "$count"
create "nine times as many more" $((9 * count))
read_among $((10 * count))
