#!/usr/bin/env bash
# What requests cost the API server, beside what they may cost. usage: eng/bench-api.sh [case ...]; "all" takes minutes
# ROUNDS=n in the environment measures everything so often and takes the middle.
# STORE=etcd in the environment: the API server alone over a real etcd, beside what kube-apiserver needs there.
# OWNERS=no in the environment: the pods have no managedFields.
source "$(dirname "$0")/environment.sh"

eng/build.sh
say "build bench/Api (the first time takes a minute or two)"
dotnet_with_progress build bench/Api -c "$configuration"
arguments=(--rounds "${ROUNDS:-1}")
[ "${OWNERS:-}" != no ] || arguments+=(--without-owners)
if [ "${STORE:-}" = etcd ]; then
    say "real peers"
    eng/peers.sh
    arguments+=(--etcd .peers/bin/etcd)
fi
for name in "$@"; do
    arguments+=(--case "$name")
done

exec dotnet artifacts/bin/Keelson.Bench.Api/release/Keelson.Bench.Api.dll "${arguments[@]}"
