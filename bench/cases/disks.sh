#!/usr/bin/env bash
# What each fault of a disk costs, beside etcd (needs root)
# MIB=1024
source "$(dirname "$0")/../lib.sh"

beside_etcd
verify chaos --seed 1 --measure-disks "${MIB:-1024}"
finish
