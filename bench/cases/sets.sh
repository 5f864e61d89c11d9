#!/usr/bin/env bash
# StatefulSets, DaemonSets and idle load on simulated nodes
# NODES=1000
source "$(dirname "$0")/../lib.sh"

nodes=${NODES:-1000}
prepare_work

# $1: the kind, $2: how many, $3: more fields of the spec.
sets() {
    for number in $(seq "$2"); do
        local labels="{\"app\":\"${1,,}-$number\"}"
        printf '{"apiVersion":"apps/v1","kind":"%s","metadata":{"name":"%s-%s"},"spec":{%s"selector":{"matchLabels":%s},
            "template":{"metadata":{"labels":%s},"spec":{"containers":[{"name":"main","image":"main:1"}]}}}}\n' \
            "$1" "${1,,}" "$number" "$3" "$labels" "$labels"
    done
}

# $1: the kind, $2: the field of its status that counts ready pods.
ready() {
    kubectl get "$1" -o "jsonpath={.items[*].status.$2}" | tr ' ' '\n' | awk '{ sum += $1 } END { print sum + 0 }'
}

# $1: the kind, $2: how many, $3: their pods, $4: as for ready, $5: as $3 of sets.
measure() {
    local began=$SECONDS before found && before=$(used)
    sets "$1" "$2" "$5" | kubectl apply --validate=false -f - >/dev/null
    until found=$(ready "$1" "$4") && [ "$found" -ge "$3" ]; do
        [ $((SECONDS - began)) -lt 3600 ] || fail "only $found of $3 pods became ready"
        printf '%s of %s pods are ready\r' "$found" "$3" >&2
        sleep 2
    done
    printf '%5d %-12s %7d pods   %4d s   %4d s of processors   %5d MB\n' \
        "$2" "$1s" "$3" $((SECONDS - began)) $((($(used) - before) / 100)) $(($(ps -o rss= -p "$server") / 1024))
}

idle() {
    sleep 10
    local before && before=$(used)
    sleep 30
    awk -v used=$(($(used) - before)) -v what="$1" 'BEGIN { printf "idle, %s: %.1f %% of a core\n", what, used / 30 }'
}

start_up --simulated-nodes 3
idle "3 nodes"
stop_up
start_up --simulated-nodes "$nodes"
idle "$nodes nodes"
daemons=$((nodes < 1000 ? (nodes + 9) / 10 : 100))
measure StatefulSet "$nodes" $((3 * nodes)) readyReplicas '"replicas":3,'
measure DaemonSet "$daemons" $((daemons * nodes)) numberReady ''
idle "with these pods"
