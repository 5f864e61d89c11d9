#!/usr/bin/env bash
# What requests cost the API server, beside what they may cost. usage: eng/bench-api.sh [case ...]; "all" takes minutes
# ROUNDS=n in the environment measures everything so often and takes the middle.
# STORE=etcd in the environment: the API server alone over a real etcd.
# KUBE_APISERVER=PATH in the environment: the same, in turns with that program, whose costs are then the goals.
# OWNERS=no in the environment: the pods have no managedFields.
source "$(dirname "$0")/environment.sh"

eng/build.sh
build_without_analyzers bench/Api
arguments=(--rounds "${ROUNDS:-1}")
[ "${OWNERS:-}" != no ] || arguments+=(--without-owners)
[ -z "${KUBE_APISERVER:-}" ] || arguments+=(--kube-apiserver "$KUBE_APISERVER")
if [ "${STORE:-}" = etcd ] || [ -n "${KUBE_APISERVER:-}" ]; then
    say "downloading etcd"
    eng/peers.sh
    arguments+=(--etcd .peers/bin/etcd)
fi
for name in "$@"; do
    arguments+=(--case "$name")
done

exec dotnet artifacts/bin/Keelson.Bench.Api/release/Keelson.Bench.Api.dll "${arguments[@]}"
