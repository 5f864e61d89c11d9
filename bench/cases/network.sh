#!/usr/bin/env bash
# How soon Services become reachable (needs root, nft, busybox and kubectl)
# SERVICES=10000 KUBE_PROXY=path
source "$(dirname "$0")/../lib.sh"
find_program
[ -n "${KEELSON_OWN_NETWORK:-}" ] || KEELSON_OWN_NETWORK=1 exec unshare --net "$0" "$@"

count=${SERVICES:-10000}
[ "$count" -gt 20 ] || fail "expected more than 20 SERVICES, since the first 20 are changed, but found $count"
prepare_work

# Every endpoint is a server at one of these addresses, which answers with its name.
declare -A backends=([first]=192.0.2.1 [second]=192.0.2.2 [third]=192.0.2.3)
ip link set lo up
ip link add eth0 up type bridge
for name in "${!backends[@]}"; do
    ip address add "${backends[$name]}/24" dev eth0
    mkdir "$work/$name" && echo "$name" >"$work/$name/index.html"
    busybox httpd -f -p "${backends[$name]}:8080" -h "$work/$name" &
done
ip route add default via 192.0.2.254

now() { echo $((${EPOCHREALTIME/./} / 1000)); }

address_of() { echo "10.96.$((1 + $1 / 250)).$((1 + $1 % 250))"; }

# $1: the number of a service, $2: a word of the answer that is awaited.
await_answer() {
    until [[ $(curl -s --noproxy '*' --max-time 0.03 "http://$(address_of "$1")") == *"$2"* ]]; do
        [ "$SECONDS" -lt 3600 ] || fail "service $1 never responded"
        sleep "${pause:-0.005}"
    done
}

# $1: its number, then the names of its backends.
slice() {
    local number=$1 name endpoints=''
    shift
    for name in "$@"; do endpoints+="{\"addresses\":[\"${backends[$name]}\"]},"; done
    printf '{"apiVersion":"discovery.k8s.io/v1","kind":"EndpointSlice","addressType":"IPv4","ports":[{"port":8080}],
        "metadata":{"name":"s%s","labels":{"kubernetes.io/service-name":"s%s"}},"endpoints":[%s]}\n' \
        "$number" "$number" "${endpoints%,}"
}

service() {
    printf '{"apiVersion":"v1","kind":"Service","metadata":{"name":"s%s"},
        "spec":{"clusterIP":"%s","ports":[{"port":80}]}}\n' "$1" "$(address_of "$1")"
}

# Of nine runs of a command, which gets the number of the run and prints milliseconds.
median() { for run in $(seq 9); do "$1" "$run"; done | sort -n | sed -n 5p; }

# From the API server's answer.
change() {
    slice "$((first + $1))" third | kubectl replace -f - >/dev/null
    local began && began=$(now)
    await_answer "$((first + $1))" third
    echo $(($(now) - began))
    # kube-proxy writes once a second at most.
    sleep 1.5
}

# From the start of kubectl.
create() {
    local number=$((count + first + $1)) began && began=$(now)
    { service "$number" && slice "$number" third; } | kubectl apply -f - >/dev/null
    await_answer "$number" third
    echo $(($(now) - began))
    sleep 1.5
}

# $1: a name, $2: the first of the services that it changes, then the command.
measure() {
    local name=$1 first=$2 began proxy started
    shift 2
    nft flush ruleset
    began=$(now)
    "$@" --kubeconfig "$KUBECONFIG" --hostname-override bench >"$work/$name.log" 2>&1 &
    proxy=$!
    pause=0.05 await_answer "$((count - 1))" s
    started=$(($(now) - began))
    sleep 5
    printf '%-10s  start to %s services %6d ms   one change %5d ms   kubectl apply to answer %5d ms   %4d MB\n' \
        "$name" "$count" "$started" "$(median change)" "$(median create)" $(($(ps -o rss= -p "$proxy") / 1024))
    kill "$proxy" && wait "$proxy" || true
}

start_up --simulated-nodes 0 --disable-controllers
until kubectl get service kubernetes >/dev/null 2>&1; do sleep 0.2; done
say "creating $count services with two endpoints each"
{
    echo '{"apiVersion":"v1","kind":"Node","metadata":{"name":"bench"},
        "status":{"addresses":[{"type":"InternalIP","address":"192.0.2.1"}]}}'
    for number in $(seq 0 $((count - 1))); do service "$number" && slice "$number" first second; done
} | with_progress kubectl create --validate=false -o name -f - | grep -v / || true
measure keelson 0 "$program" proxy
[ -z "${KUBE_PROXY:-}" ] || measure kube-proxy 10 "$KUBE_PROXY" --proxy-mode nftables --oom-score-adj 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
