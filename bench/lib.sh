# Sourced by the scripts in bench/cases. Their variables come from make, through the environment.
source "$(dirname "${BASH_SOURCE[0]}")/../eng/environment.sh"

rounds=${ROUNDS:-5}
# Bash keeps a clock in SECONDS, so make passes that variable under another name.
seconds=${ROUND_SECONDS:-3}
only=${ONLY:-}
report=${REPORT:-.state/bench/$(basename "$0" .sh)-$(date +%Y%m%d-%H%M%S)}
fast_timers="--heartbeat-interval 20 --election-timeout 200"
failed=()

# $1: the path of an etcd. Prints it as NAME=COMMAND.
etcd_at() { echo "etcd-$("$1" --version | sed -n 's/^etcd Version: //p')=$1"; }

# Sets servers, the array of NAME=COMMAND that the functions below run. The first is the yardstick.
beside_etcd() {
    eng/peers.sh --etcd-servers
    find_program
    etcd=$(etcd_at "${ETCD:-.peers/etcd-server-forky/usr/bin/etcd}")
    old_etcd=$(etcd_at .peers/etcd-server-bookworm/usr/bin/etcd)
    keelson="keelson=$program store"
    servers=("$etcd" "$keelson")
}

# One part. What fails is named again at the end: hours of other parts are not given up for it.
verify() {
    [[ "$* ${servers[*]%%=*}" == *"$only"* ]] || return 0
    [ -n "${tool:-}" ] || build_without_analyzers jepsen-like/Verify
    tool=$(output_folder Keelson.Chaos)/Keelson.Chaos.dll
    say "$*"
    # The tool handles Ctrl+C itself, so without this the next part would begin.
    trap 'exit 130' INT
    # A violated guarantee, with exit code 1, is a result.
    dotnet "$tool" "$@" "${servers[@]/#/--server=}" --report "$report" || [ $? = 1 ] || failed+=("$*")
}

compare() { verify bench "$@" --rounds "$rounds" --seconds "$seconds" --results "${RESULTS:-bench/results}"; }

# The tail of puts under the same load. A round is long enough for several new log segments.
paced() { seconds=12 compare put --rate 1000 --warmup-seconds 1 "$@"; }

finish() {
    [ "${#failed[@]}" = 0 ] || fail "${#failed[@]} parts failed:$(printf '\n    %s' "${failed[@]}")"
    [ -z "$only" ] || [ -f "$report/report.html" ] || { warn "no part of $0 has the word '$only'" && return; }
    say "$(sed -n 's|.*<h1>\(.*\)</h1>.*|\1|p' "$report/report.html"): $report/report.html"
}
