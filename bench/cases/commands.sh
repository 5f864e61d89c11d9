#!/usr/bin/env bash
# Each command on a small and a large store and cluster: no ratio should be above that of the sizes
# SIZES="20000 200000" (keys; a cluster gets a fiftieth as many Secrets, and half of that as Services and as pods)
source "$(dirname "$0")/../lib.sh"

read -r small large <<<"${SIZES:-20000 200000}"
prepare_work
declare -A costs
names=()
server=
servers=0

# $1: the row, $2: its milliseconds for the present size
note() {
    costs[$1/$size]=$2
    [ "$size" != "$small" ] || names+=("$1")
}

# $1: the row; the rest: arguments of the program. Notes its CPU time and the running server's, in milliseconds.
measure() {
    local TIMEFORMAT='%3U %3S' before=0 after=0 user system
    say "$size: $1"
    [ -z "$server" ] || before=$(used)
    { time "$program" "${@:2}" >"$work/output" 2>"$work/errors" </dev/null; } 2>"$work/time" \
        || fail "keelson ${*:2} failed: $(tail -n 30 "$work/errors" "$work/output")"
    [ -z "$server" ] || after=$(used)
    read -r user system < <(tr -d '.,' <"$work/time")
    note "$1" $((10#$user + 10#$system + (after - before) * 10))
}

# $@: arguments of the program, with which it serves at url. Sets server.
serve() {
    "$program" "$@" >"$work/$1.log" 2>&1 &
    server=$!
    until "$program" store health --endpoints "$url" >/dev/null 2>&1; do
        kill -0 "$server" 2>/dev/null || fail "keelson $1 exited: $(cat "$work/$1.log")"
        sleep 0.2
    done
}

# Sets url to an address of loopback that no other server of this run has had.
choose_url() { url=http://127.79.$(($$ % 250)).$((++servers)):23790; }

# $1: a data directory. Sets server and url.
start_store() {
    choose_url
    serve store --data-dir "$1" --listen-client-urls "$url" --advertise-client-urls "$url" \
        --listen-peer-urls http://127.0.0.1:0 --continuous-backup-dir "$1.backup"
}

# $1: gateway or grpc-proxy, in front of the running store. The proxy's CPU counts in place of the store's.
measure_proxy() {
    local store=$url server url
    choose_url
    serve "$1" start --listen-addr "${url#http://}" --endpoints "${store#http://}"
    measure "keys export, through $1" keys export "$url"
    stop_server
}

# The first copy of the running store. The destination's CPU counts in place of the source's.
measure_mirror() {
    local source=$url server url destination before
    start_store "$here/mirrored"
    say "$size: mirror"
    destination=$server before=$(used)
    "$program" mirror --endpoints "$source" "$url" >"$work/output" 2>&1 &
    server=$!
    until grep -q 'up to date' "$work/output"; do
        kill -0 "$server" 2>/dev/null || fail "keelson mirror exited: $(cat "$work/output")"
        sleep 0.2
    done
    note mirror $((($(used) + $(server=$destination used) - before) * 10))
    stop_server
    server=$destination
    stop_server
}

stop_server() { stop_up || true; server=; }

measure_files() {
    awk -v count="$size" 'BEGIN { for (n = 0; n < count; n++)
        printf "{\"key\":\"parcels/%08x/%d\",\"value\":\"from depot %d to Straße %d, %f kg\"}\n",
            rand() * 2^31, n, n % 977, n, rand() * 30 }' >"$here/keys.jsonl"
    measure "keys import" keys import "$here/own" "$here/keys.jsonl"
    measure "keys get" keys get "$here/own" "$(sed -n '1s/{"key":"\([^"]*\).*/\1/p' "$here/keys.jsonl")"
    measure "keys list" keys list "$here/own"
    measure "keys export" keys export "$here/own"
    for tool in verify inspect hashkv; do
        measure "store $tool" store "$tool" "$here/own"
    done
    measure "store snapshot save, stopped" store snapshot save "$here/own.db" --data-dir "$here/own"
    measure "store snapshot status" store snapshot status "$here/own.db"
    measure "keys list, of a snapshot" keys list "$here/own.db"
    measure "store snapshot restore" store snapshot restore "$here/own.db" --data-dir "$here/restored"
    measure "import, of a snapshot" import "$here/own.db" --data-dir "$here/imported"
}

measure_store() {
    start_store "$here/served"
    measure "import --to" import "$here/own.db" --to "$url"
    measure "store health" store health --endpoints "$url"
    measure "keys export, of a server" keys export "$url"
    measure "store snapshot save" store snapshot save "$here/served.db" --endpoints "$url"
    measure "import, of a server" import --endpoints "$url" --data-dir "$here/copied"
    measure_proxy gateway
    measure_proxy grpc-proxy
    measure_mirror
    stop_server
    measure "store snapshot restore, of a backup" store snapshot restore "$here/served.backup" --data-dir "$here/back"
}

# $1: how many; $2: a path; $3: an object's fields besides its metadata.
create() {
    local metadata='"metadata":{"generateName":"o-","annotations":{"status.keelson/intended":"true"}}'
    call --parallel --parallel-max 16 --no-progress-meter --json "{$metadata,$3}" "$address/$2?n=[1-$1]"
}

measure_cluster() {
    local count=$((size / 100)) data=(--data-dir "$work/data") space=api/v1/namespaces/default
    rm -rf "$work/data"
    start_up --simulated-nodes $((count / 20 + 1))
    until kubectl get serviceaccount default >/dev/null 2>&1; do sleep 0.2; done
    create $((count * 2)) "$space/secrets" '"stringData":{"password":"correct horse"}'
    # Their selector matches no pod, so that they do not each get an endpoint for every pod.
    create "$count" "$space/services" '"spec":{"selector":{"app":"none"},"ports":[{"port":80}]}'
    kubectl create deployment web --image web --replicas "$count" >/dev/null
    kubectl rollout status deployment/web >/dev/null
    measure status status "${data[@]}"
    measure support-bundle support-bundle "$here/bundle.tar.gz" "${data[@]}"
    measure "history of one object" history deployment/web
    measure "history of a namespace" history
    measure "history --at" history --at 0s
    measure "rotate secrets-key" rotate secrets-key "${data[@]}"
    measure config config "${data[@]}"
    measure backup backup "$here/cluster.tar" "${data[@]}"
    stop_server
    measure restore restore "$here/cluster.tar" --data-dir "$here/cluster"
}

for size in "$small" "$large"; do
    here=$work/$size
    mkdir "$here"
    measure_files
    measure_store
    measure_cluster
    rm -rf "$here"
done

printf '%-40s %9s %9s %7s\n' "ms of CPU, with the server's" "$small" "$large" ratio
for name in "${names[@]}"; do
    few=${costs[$name/$small]} many=${costs[$name/$large]}
    printf '%-40s %9d %9d %7d\n' "$name" "$few" "$many" $((many / (few > 0 ? few : 1)))
done
