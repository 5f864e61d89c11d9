#!/usr/bin/env bash
# Memory and discovery with many CustomResourceDefinitions
# COUNT=1000
source "$(dirname "$0")/../lib.sh"

count=${COUNT:-1000}
prepare_work

# Each has 200 described fields and 30 kB. No part of one but the single values is equal to a part of another.
definitions() {
    awk -v count="$count" 'BEGIN {
        split("string integer boolean string", types)
        text = "What this field means, what it may be, and what happens without it, in about a line of text."
        for (kind = 1; kind <= count; kind++) {
            group = "group" int((kind - 1) / 10) ".example.com"
            printf "{\"apiVersion\":\"apiextensions.k8s.io/v1\",\"kind\":\"CustomResourceDefinition\","
            printf "\"metadata\":{\"name\":\"things%d.%s\"},\"spec\":{\"group\":\"%s\",", kind, group, group
            printf "\"scope\":\"Namespaced\",\"names\":{\"plural\":\"things%d\",\"kind\":\"Thing%d\"},", kind, kind
            printf "\"versions\":[{\"name\":\"v1\",\"served\":true,\"storage\":true,"
            printf "\"schema\":{\"openAPIV3Schema\":{\"type\":\"object\",\"properties\":{"
            for (part = 1; part <= 20; part++) {
                printf "%s\"part%d\":{\"type\":\"object\",\"properties\":{", (part > 1 ? "," : ""), part
                for (field = 1; field <= 10; field++)
                    printf "%s\"field%dof%dof%d\":{\"type\":\"%s\",\"description\":\"%s\"}",
                        (field > 1 ? "," : ""), field, part, kind, types[field % 4 + 1], text
                printf "}}"
            }
            print "}}}}]}}"
        }
    }'
}

# In MB, without the files that are mapped; the garbage collector gets time to give back what it can.
memory() { sleep 45 && awk '/^RssAnon/ { print int($2 / 1024) }' "/proc/$server/status"; }

# Reads a namespace a hundred times a second over one connection, and prints the seconds of each request.
ask() {
    exec stdbuf -oL curl --silent --insecure --rate 100/s --header 'Authorization: Bearer bench' \
        --write-out '%{stderr}%{time_total}\n' "$address/api/v1/namespaces/default?n=[1-1000000]" 2>"$1" >/dev/null
}

waits() {
    sort -n "$2" | awk -v what="$1" '{ all[NR] = $1 * 1000 } END {
        printf "another request %s: median %.1f ms, 99 %% %.1f ms, longest %.1f ms\n",
            what, all[int(NR / 2)], all[int(NR * 0.99)], all[NR] }'
}

start_up "$@"
definitions >"$work/definitions.json"
ask "$work/idle" &
before=$(memory)
kill $! && waits "before" "$work/idle"

began=$SECONDS
ask "$work/busy" &
kubectl create --validate=false -f "$work/definitions.json" >/dev/null
kubectl wait --for=condition=Established "crd/things$count.group$(((count - 1) / 10)).example.com" >/dev/null
kill $! && waits "meanwhile" "$work/busy"
echo "$count definitions were established after $((SECONDS - began)) s"
echo "memory: $before MB before, $(memory) MB after"

TIMEFORMAT="kubectl's discovery without a cache: %R s"
time kubectl --cache-dir "$work/cache" api-resources >/dev/null

# Any writes of this size fill the buffers of recent events and values, which have a limit. A start empties them.
stop_up
start_up "$@"
echo "memory after a restart: $(memory) MB"
