#!/usr/bin/env bash
# What nothing costs: three store members beside etcd, and three masters (the bytes need a disk without other writers)
# MINUTES=2 ONLY=members|masters
source "$(dirname "$0")/../lib.sh"

prepare_work
network=127.$((32 + RANDOM % 200)).$((RANDOM % 255))
idle_seconds=$((60 * ${MINUTES:-2}))
device=/sys/dev/block/$(stat --format %Hd:%Ld "$work")/stat
pids=()

# Prints the CPU of all servers in hundredths of a second, the device's sectors, and the first member's synced writes.
counts() {
    for server in "${pids[@]}"; do used; done | awk '{ sum += $1 } END { printf "%d ", sum }'
    awk '{ printf "%d ", $7 }' "$device" 2>/dev/null || printf '0 '
    curl --silent --show-error --fail "http://$network.1:22379/metrics" \
        | awk '$1 == "etcd_disk_wal_fsync_duration_seconds_count" { print $2 }'
}

# $1: a name. Measures the servers after they have settled, and stops them. The control shows whether they had.
measure() {
    say "$1: waiting for a minute, then measuring twice for $idle_seconds s"
    sleep 60
    report_once "$1"
    report_once "    again, as a control"
    kill "${pids[@]}"
    wait "${pids[@]}" || true
    pids=()
}

# $1: a name
report_once() {
    local before after memory
    sync
    before=$(counts)
    sleep "$idle_seconds"
    sync
    after=$(counts)
    memory=$(for pid in "${pids[@]}"; do cat "/proc/$pid/status"; done | awk '/^RssAnon/ { kb += $2 } END { print kb }')
    awk -v name="$1" -v time="$idle_seconds" -v kb="$memory" '{
        printf "%s: together %.1f ms of CPU a second and %d MB; each %.2f synced writes a second and %d MB a day\n",
            name, ($4 - $1) * 10 / time, kb * 1.024e-3, ($6 - $3) / time, ($5 - $2) * 512e-6 / 3 * 86400 / time
    }' <<<"$before $after"
}

# $1: NAME=COMMAND
members() {
    local all=m1=http://$network.1:22380,m2=http://$network.2:22380,m3=http://$network.3:22380 host command
    read -r -a command <<<"${1#*=}"
    for number in 1 2 3; do
        host=http://$network.$number
        "${command[@]}" --name "m$number" --data-dir "$work/${1%%=*}-$number" --initial-cluster "$all" \
            --listen-client-urls "$host:22379" --advertise-client-urls "$host:22379" \
            --listen-peer-urls "$host:22380" --initial-advertise-peer-urls "$host:22380" >/dev/null 2>&1 &
        pids+=($!)
    done
    measure "three members of ${1%%=*}"
}

masters() {
    local line
    api_port=26443 start_up --bind-address "$network.1" --peer-port 22380 --hostname-override m1 \
        --simulated-nodes 0 --listen-metrics-urls "http://$network.1:22379"
    pids=("$server")
    for number in 2 3; do
        read -r -a line < <("$program" token create --master --data-dir "$work/data" 2>&1 | grep 'keelson join ')
        "$program" "${line[@]:1}" --data-dir "$work/m$number" --hostname-override "m$number" \
            --advertise-address "$network.$number" --container-runtime-endpoint '' \
            --token-auth-file "$work/tokens.csv" >"$work/m$number.log" 2>&1 &
        pids+=($!)
        until grep -q ready "$work/m$number.log"; do
            kill -0 $! 2>/dev/null || fail "a master exited: $(cat "$work/m$number.log")"
            sleep 0.2
        done
    done
    measure "three masters without nodes"
}

if [ "${only:-members}" = members ]; then
    beside_etcd
    members "$etcd"
    members "$keelson"
fi
if [ "${only:-masters}" = masters ]; then
    masters
fi
