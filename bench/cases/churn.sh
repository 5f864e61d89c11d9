#!/usr/bin/env bash
# The memory of a small cluster, idle and then while namespaces, rollouts and definitions come and go
# MINUTES=60
source "$(dirname "$0")/../lib.sh"

prepare_work
definitions=apis/apiextensions.k8s.io/v1/customresourcedefinitions

# $1: a path, $2: an object, which is created or changed.
apply() {
    call "$address/$1?fieldManager=bench" --request PATCH --data "$2" \
        --header 'Content-Type: application/apply-patch+yaml'
}

# $1: a namespace, $2: how many pods, $3: their image's tag.
deploy() {
    apply "apis/apps/v1/namespaces/$1/deployments/web" "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web},
        spec: {replicas: $2, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
        spec: {containers: [{name: web, image: 'web:$3'}]}}}}"
}

# $1: a new name. Takes 20 s.
churn() {
    local group=$1.example.com
    deploy default 10 "$1"
    call "$address/api/v1/namespaces" --json "{\"metadata\":{\"name\":\"$1\"}}"
    deploy "$1" 5 "$1"
    apply "$definitions/things.$group" "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
        metadata: {name: things.$group}, spec: {group: $group, scope: Namespaced, names: {plural: things, kind: Thing},
        versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}"
    sleep 10
    apply "apis/$group/v1/namespaces/$1/things/one" "{apiVersion: $group/v1, kind: Thing, metadata: {name: one}}"
    call "$address/openapi/v3/apis/$group/v1"
    call "$address/api/v1/namespaces/$1" --request DELETE
    call "$address/$definitions/things.$group" --request DELETE
    sleep 10
}

show() {
    awk -v what="$1" '/^VmRSS/ { all = $2 } /^RssAnon/ { own = $2 } END {
        printf "%s: %d MB, and %d MB with mapped files\n", what, own * 1.024e-3, all * 1.024e-3 }' "/proc/$server/status"
}

start_up --simulated-nodes 1
deploy default 10 first
say "waiting for two minutes"
sleep 120
show "idle with ten pods"
for minute in $(seq "${MINUTES:-60}"); do
    for round in 1 2 3; do
        churn "round-$minute-$round"
    done
    show "after $minute min"
done
