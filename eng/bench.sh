#!/usr/bin/env bash
# Side by side with a real etcd, or with another Raft library, interleaved in one run.
# usage: eng/bench.sh quick|full|go|cluster|raft [rounds] [seconds of each] [word: only parts whose options have it]
source "$(dirname "$0")/environment.sh"

if [ "${1:-}" != raft ]; then
    eng/peers.sh
    eng/build.sh
fi
build_without_analyzers bench/Load

rounds=${2:-5}
seconds=${3:-5}
only=${4:-}
failed=()

# One part. What fails is named again at the end: hours of other parts are not given up for it.
load() {
    [[ "$*" == *"$only"* ]] || return 0
    say "$*"
    dotnet artifacts/bin/Keelson.Bench.Load/release/Keelson.Bench.Load.dll "$@" || failed+=("$*")
}

compare() {
    local workload=$1 shape=$2
    shift 2
    load compare --workload "$workload" --shape "$shape" --rounds "$rounds" --seconds "$seconds" \
        --warmup-seconds "$seconds" "$@"
}

# The tail of puts under the same load. A round is long enough for several new log segments.
paced() {
    load compare --workload put --rate 1000 --rounds "$rounds" --seconds 12 --warmup-seconds 1 --untraced "$@"
}

clusters() {
    compare put 4x16 --members 3
    # A new cluster prepares its log segments in the first twenty seconds under load. This one has done so.
    load compare --workload put --warmup-seconds 20 --warmup-operations 100000000 --shape 4x16 --members 3 \
        --rounds "$rounds" --seconds "$seconds"
    paced --members 3
    compare get 4x16 --members 3
    compare watch 4x16 --members 3
    compare put 1x1 --members 3
    compare put 4x16 --members 3 --through everyone
    compare txn 4x16 --members 3
    # What encryption between members costs: each program with and without it.
    compare put 4x16 --members 3 --a keelson --b "keelson-tls=out/keelson/keelson --peer-auto-tls"
    compare put 4x16 --members 3 --a etcd --b "etcd-tls=.peers/bin/etcd --peer-auto-tls"
    load follower-reads --rounds "$rounds" --seconds "$seconds"
    load failover --rounds $((10 * rounds))
    load handover --rounds $((10 * rounds))
    load catch-up --rounds "$rounds"
}

# With the frames that etcd's Go client sends.
as_go_client() {
    local workload
    for workload in put get get-serializable watch lease-once; do
        compare "$workload" 4x16 --client go
    done
    compare put 1x1 --client go
    compare put 4x16 --client go --members 3 --through everyone
    compare get 4x16 --client go --members 3 --through everyone
}

# Beside DotNext.Net.Cluster under the same front: entries of 300 bytes, one and 64 at a time. Both run on the .NET
# runtime, so that it is no comparison of compilers, and without code that counts for the JIT's profile.
raft() {
    export DOTNET_TieredPGO=0
    build_without_analyzers src/Cli
    build_without_analyzers bench/Consensus
    local dotnext=dotnext=artifacts/bin/Keelson.Bench.Consensus/release/Keelson.Bench.Consensus
    local keelson=keelson=artifacts/bin/Keelson.Cli/release/keelson
    local fast="--heartbeat-interval 20 --election-timeout 200"
    compare put 4x16 --members 3 --value-bytes 247 --a "$dotnext" --b "$keelson"
    compare put 1x1 --members 3 --value-bytes 247 --a "$dotnext" --b "$keelson"
    load failover --rounds $((5 * rounds)) --a "$dotnext" --b "$keelson"
    load failover --rounds $((5 * rounds)) --a "$dotnext $fast" --b "$keelson $fast"
}

case "${1:-quick}" in
    quick)
        for workload in put get txn; do
            compare "$workload" 4x16
        done
        ;;
    full)
        for workload in put get; do
            for shape in 1x1 1x8 4x16 64x1 4x64; do
                compare "$workload" "$shape"
            done
        done
        for workload in txn get-serializable watch lease lease-once mixed; do
            compare "$workload" 4x16
        done
        paced
        # A page of a million keys costs etcd a quarter of a second: more in flight would only measure its queue.
        for workload in list count; do
            compare "$workload" 1x4
        done
        for scenario in memory restart compaction versions deletion lease-end long-transaction long-comparison; do
            load "$scenario" --rounds "$rounds" --seconds "$seconds"
        done
        as_go_client
        clusters
        ;;
    go) as_go_client ;;
    cluster) clusters ;;
    raft) raft ;;
    *) fail "usage: eng/bench.sh quick|full|go|cluster|raft [rounds] [seconds] [word]" ;;
esac
[ "${#failed[@]}" = 0 ] || fail "${#failed[@]} parts failed:$(printf '\n    %s' "${failed[@]}")"
say "benchmarks done; the results are in bench/results"
