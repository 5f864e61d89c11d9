#!/usr/bin/env bash
# Sends the same random requests to Keelson and to kube-apiserver. usage: eng/compare.sh [options of tests/Compare]
# KUBE_APISERVER=PATH in the environment: that program, if it is not in PATH.
# RELEASE=PATH in the environment: an earlier Keelson takes its place.
source "$(dirname "$0")/environment.sh"

find_upstream() {
    local upstream version
    upstream=$(command -v "${KUBE_APISERVER:-kube-apiserver}") ||
        fail "${KUBE_APISERVER:-kube-apiserver} not found. Get version 1.34 from
  https://kubernetes.io/releases/download/, or:
  micromamba create -p ~/kubernetes -c conda-forge kubernetes-server=1.34
  make compare KUBE_APISERVER=~/kubernetes/bin/kube-apiserver"
    version=$("$upstream" --version)
    [[ $version == "Kubernetes v1.34."* ]] ||
        warn "expected Kubernetes v1.34, found $version: its changes will be reported"
    say "downloading etcd"
    eng/peers.sh
    other=(--kube-apiserver "$upstream" --etcd .peers/bin/etcd)
}

other=(--release "${RELEASE:-}")
[ -n "${RELEASE:-}" ] || find_upstream
prepare_program .state/compare/program
build_without_analyzers tests/Compare
exec dotnet "$(output_folder Keelson.Compare)/Keelson.Compare.dll" --keelson "$program" "${other[@]}" "$@"
