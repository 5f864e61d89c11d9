#!/usr/bin/env bash
# What requests cost the API server
# ROUNDS=1 ONLY=name (or all) STORE=etcd KUBE_APISERVER=path OWNERS=no (without managedFields)
source "$(dirname "$0")/../lib.sh"

find_program
build_without_analyzers bench/Api
arguments=(--server "$program" --control --rounds "${ROUNDS:-1}" --results "$results")
[ "${OWNERS:-}" != no ] || arguments+=(--without-owners)
[ -z "${KUBE_APISERVER:-}" ] || arguments+=(--kube-apiserver "$KUBE_APISERVER")
if [ "${STORE:-}" = etcd ] || [ -n "${KUBE_APISERVER:-}" ]; then
    if [ -z "${ETCD:-}" ]; then
        say "downloading the tests' programs, for their etcd; ETCD=PATH names one of your own"
        eng/peers.sh
    fi
    arguments+=(--etcd "${ETCD:-.peers/bin/etcd}")
fi
for name in $only; do
    arguments+=(--case "$name")
done

exec dotnet artifacts/bin/Keelson.Bench.Api/release/Keelson.Bench.Api.dll "${arguments[@]}"
