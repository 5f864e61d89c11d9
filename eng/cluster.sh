#!/usr/bin/env bash
# Three members on loopback with their data in ./data/cluster, and a status line.
source "$(dirname "$0")/environment.sh"

prepare_program out/cluster
members=""
for number in 1 2 3; do
    members+="${members:+,}m$number=http://127.0.0.1:${number}2380"
done

pids=()
# Whoever ends this script ends the members with it.
stop() {
    trap - EXIT
    trap '' INT TERM
    kill "${pids[@]}" 2>/dev/null || true
    wait "${pids[@]}" 2>/dev/null || true
}
trap stop EXIT
# Ctrl+C is how people end it: no error.
trap 'echo; exit 0' INT TERM

mkdir -p data/cluster
for number in 1 2 3; do
    "$program" store --name "m$number" --data-dir "data/cluster/m$number" \
        --listen-client-urls "http://127.0.0.1:${number}2379" \
        --advertise-client-urls "http://127.0.0.1:${number}2379" \
        --listen-peer-urls "http://127.0.0.1:${number}2380" \
        --initial-advertise-peer-urls "http://127.0.0.1:${number}2380" \
        --initial-cluster "$members" >>"data/cluster/m$number.log" 2>&1 &
    pids+=($!)
done

endpoints="127.0.0.1:12379,127.0.0.1:22379,127.0.0.1:32379"
say "three members serve etcd's API at $endpoints; their logs are data/cluster/m*.log"
say "try, in another terminal:"
say "    etcdctl --endpoints $endpoints put greeting hello"
say "    etcdctl --endpoints 127.0.0.1:22379 watch greeting"
say "    kill -9 <pid of the leader below>: the others elect one within two seconds, and no put fails"
say "stop with Ctrl+C; a member that exited is restarted by the next \`make cluster\`"

# The value of a metric in what a member says of itself; empty when it does not answer.
metric() { sed -n "s/^$2 //p" <<<"$1" | head -1; }

ask() {
    exec 3<>"/dev/tcp/127.0.0.1/${1}2379" || return 1
    printf 'GET /metrics HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3
    timeout 2 cat <&3
    exec 3>&- 3<&-
} 2>/dev/null

told=""
while true; do
    roles=() terms=() applied=() revisions=()
    newest=0
    for number in 1 2 3; do
        if ! kill -0 "${pids[number - 1]}" 2>/dev/null; then
            continue
        fi

        text=$(ask "$number" || true)
        roles[number]=follower
        [ "$(metric "$text" etcd_server_is_leader)" = 1 ] && roles[number]=LEADER
        [ "$(metric "$text" etcd_server_has_leader)" = 1 ] || roles[number]="no leader"
        terms[number]=$(metric "$text" keelson_raft_term)
        applied[number]=$(metric "$text" etcd_server_proposals_applied_total)
        revisions[number]=$(metric "$text" etcd_debugging_mvcc_current_revision)
        newest=$((applied[number] > newest ? applied[number] : newest))
    done

    [ "${#roles[@]}" -gt 0 ] || fail "all members exited: see data/cluster/m1.log"
    # The members first: a narrow terminal cuts off the end.
    line=""
    term=0 revision=0
    for number in 1 2 3; do
        if [ -z "${roles[number]:-}" ]; then
            line+="m$number ended, "
            continue
        fi

        behind=$((newest - applied[number]))
        line+="m$number (${pids[number - 1]}) ${roles[number]}"
        [ "$behind" -eq 0 ] || line+=" $behind behind"
        line+=", "
        term=$((terms[number] > term ? terms[number] : term))
        revision=$((revisions[number] > revision ? revisions[number] : revision))
    done

    line+="term $term, revision $revision"
    if [ -t 1 ]; then
        show_status "$line"
    elif [ "$line" != "$told" ]; then
        printf '%s\n' "$line"
    fi
    told=$line
    sleep 1
done
