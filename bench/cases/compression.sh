#!/usr/bin/env bash
# A compressed history beside a plain one, and its size beside etcd and SQLite
# ROUNDS=5 OBJECTS=path (the folder "store" of a stopped master; otherwise a cluster with 2,000 pods is made)
source "$(dirname "$0")/../lib.sh"

eng/peers.sh
objects=${OBJECTS:-}
if [ -z "$objects" ]; then
    prepare_work
    start_up --simulated-nodes 50
    for number in {1..100}; do
        kubectl create deployment "shop-$number" --image "example.com/shop-$number:1.$RANDOM" --replicas 20 >/dev/null
    done
    kubectl wait deployment --all --for condition=Available --timeout 10m >/dev/null
    stop_up
    objects=$work/data/store
fi

build_without_analyzers bench/Embedded
dotnet "$(output_folder Keelson.Bench.Embedded)/Keelson.Bench.Embedded.dll" \
    compression etcd=.peers/bin/etcd "$objects" --rounds "$rounds" --results "$results"
