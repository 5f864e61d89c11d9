#!/bin/sh
# Boots a machine for the manual's commands: systemd as process 1 of new namespaces, without this system's units.
# What it writes to /etc, /usr, /opt, /var and /run stays in FOLDER or in memory. It ends when standard input is closed.
# Another run over the same FOLDER boots it again.
# usage: BUILD=FOLDER unshare --mount machine.sh FOLDER HOST-NAME     prints the host's ID for its process 1
# BUILD has the program. It is mounted at /opt/keelson, where services of other users reach it too.
# RUNS_PODS=1: on a host with cgroups of version 1, it gets their controllers too.
# SERVICE_VARIABLES: what every service gets, as the value of DefaultEnvironment= in systemd-system.conf(5).
set -eu
folder=$1 name=$2

# The controllers of each hierarchy of version 1, and this process' group in it.
list_legacy() { [ -z "${RUNS_PODS:-}" ] || awk -F : '$2 != "" { print $2, $3 }' /proc/self/cgroup; }

list_legacy_groups() {
    list_legacy | while read -r controllers own; do
        echo "/sys/fs/cgroup/${controllers#name=}${own%/}/${folder##*/}"
    done
}

mount_cgroups() {
    [ -n "$(list_legacy)" ] || { mount -t cgroup2 none /sys/fs/cgroup; return; }
    mount -t tmpfs none /sys/fs/cgroup
    list_legacy | while read -r controllers _; do
        mkdir "/sys/fs/cgroup/${controllers#name=}"
        mount -t cgroup -o "$(echo "$controllers" | sed 's/^name=/none,&/')" none "/sys/fs/cgroup/${controllers#name=}"
    done
    mkdir /sys/fs/cgroup/unified
    mount -t cgroup2 none /sys/fs/cgroup/unified
}

# A control group of its own keeps systemd away from the host's groups.
supervise() {
    hierarchy=$(findmnt --first-only --noheadings --types cgroup2 --output TARGET) \
        || { echo "expected a mounted cgroup2 hierarchy, found none" >&2; exit 1; }
    group=$hierarchy/${folder##*/}
    groups="$group $(list_legacy_groups)"
    trap 'for each in $groups; do find "$each" -type d -delete; done' EXIT
    for each in $groups; do
        mkdir "$each"
        for file in cpuset.cpus cpuset.mems; do
            [ "$each" = "$group" ] || [ ! -e "$each/$file" ] || cat "$each/../$file" >"$each/$file"
        done
    done
    sh -c 'for each in $0; do echo $$ >"$each/cgroup.procs" || exit; done
        exec unshare --cgroup --ipc --uts --pid --mount-proc --kill-child "$@"' "$groups" "$0" "$folder" "$name" boot &
    # An interrupted test run closes standard input too, so the end below is the only one.
    trap '' HUP INT TERM
    until [ -e "$group/init.scope" ] && [ -S "/proc/$!/root/run/systemd/private" ]; do
        kill -0 $!
        sleep 0.02
    done
    init=$(pgrep -P $!)
    echo "$init"
    cat >/dev/null
    kill -KILL "$init"
    wait
}

mount_files() {
    for own in etc usr opt; do
        mkdir -p "$folder/$own" "$folder/$own.work"
        mount -t overlay none -o "lowerdir=/$own,upperdir=$folder/$own,workdir=$folder/$own.work" "/$own"
    done
    mkdir -p /opt/keelson "$folder/systemd" "$folder/var/lib" "$folder/var/log" "$folder/var/tmp"
    mount --bind "$BUILD" /opt/keelson
    mount --bind "$folder/systemd" /etc/systemd
    ln -sfn /run "$folder/var/run"
    mount --bind "$folder/var" /var
    mount -t tmpfs none /run
}

# As systemd's "Container Interface" asks: no real devices, and only the network's kernel settings are writable.
mount_kernel() {
    mkdir -p "$folder/dev"
    mount -t tmpfs none "$folder/dev"
    cp -a /dev/null /dev/zero /dev/random /dev/urandom "$folder/dev"
    mount --move "$folder/dev" /dev
    mount -o remount,bind,ro /sys
    mount_cgroups
    mount --bind /proc/sys/net /proc/sys/net
    mount --rbind /proc/sys /proc/sys
    mount -o remount,bind,ro /proc/sys
}

write_units() {
    mkdir -p "$units/service.d"
    for target in sysinit basic multi-user network-online shutdown; do
        printf '[Unit]\nDefaultDependencies=no\n' >"$units/$target.target"
    done
    printf '[Service]\nStandardOutput=append:/var/log/services\n' >"$units/service.d/log.conf"
    printf '[Manager]\nDefaultEnvironment=%s\n' "${SERVICE_VARIABLES:-}" >/etc/systemd/system.conf
    printf '[Service]\nType=notify\nExecStart=/usr/bin/containerd\n' >"$units/containerd.service"
}

boot() {
    units=/etc/systemd/system
    mount_files
    echo "$name" >/etc/hostname
    mount_kernel
    write_units
    exec env -i container=keelson SYSTEMD_UNIT_PATH=$units SYSTEMD_GENERATOR_PATH=/nonexistent \
        /lib/systemd/systemd --unit=multi-user.target
}

"${3:-supervise}"
