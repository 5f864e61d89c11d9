#!/usr/bin/env bash
# Builds the systems that tests/Kernel.Tests boots under QEMU into .peers, from this system's mirror of Debian. It
# needs root, and returns at once for a system that is there already.
# usage: eng/guests.sh
source "$(dirname "$0")/environment.sh"

suite=trixie
work=$PWD/.peers/guest.part

# $1: the packages, separated by commas; then more options. The system is put into $work/root.
bootstrap() {
    local mirror settings options=()
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sort -u | head -n 1)
    [ -n "$mirror" ] || fail "expected a mirror of Debian in apt's package lists, found none: run apt-get update"
    # A proxy or a mirror may need the settings with which this system reaches it.
    for settings in $(grep -rls '^Acquire::' /etc/apt/apt.conf.d); do
        options+=("--aptopt=$settings")
    done
    rm -rf --one-file-system "$work"
    mkdir -p "$work"
    # Its mounts end with the namespace, also if it is interrupted.
    unshare --mount mmdebstrap --quiet "${options[@]}" --include="$1" "${@:2}" "$suite" "$work/root" "$mirror"
}

# $1: its name in .peers. It gets that name last, so there is never half a system.
finish() {
    rm -rf --one-file-system "$work/root"
    mv "$work" ".peers/$1"
}

# A server with what Keelson's package depends on, and the tools that the tests use.
build_amd64() {
    local packages=linux-image-amd64,initramfs-tools,systemd-sysv,systemd-resolved,dbus,apparmor,iproute2,procps
    packages+=,ca-certificates,containerd,nftables,curl,dmsetup,e2fsprogs,xfsprogs
    # An initrd with all drivers would take minutes to pack, and long to unpack under emulation.
    bootstrap "$packages" --variant=minbase --dpkgopt=force-unsafe-io \
        --setup-hook='mkdir -p "$1/etc/initramfs-tools/conf.d" "$1/usr/share/initramfs-tools/modules.d"' \
        --setup-hook='printf "MODULES=list\nCOMPRESS=gzip\nCOMPRESSLEVEL=1\n" >"$1/etc/initramfs-tools/conf.d/guest"' \
        --setup-hook='printf "virtio_pci\nvirtio_blk\next4\n" >"$1/usr/share/initramfs-tools/modules.d/guest"'
    cp "$work"/root/boot/vmlinuz-* "$work/kernel"
    cp "$work"/root/boot/initrd.img-* "$work/initrd"
    mkfs.ext4 -q -d "$work/root" "$work/disk" 8G >/dev/null
    finish guest-amd64
}

# The kernel with pages of 16 KiB, and an initrd with busybox, the program's libraries and the drivers for QEMU.
# The packages are only unpacked, so none of their programs has to run here.
build_arm64_16k() {
    local drivers='virtio[^/]*|(net_)?failover|ext4|jbd2|mbcache|crc16|crc32c_generic'
    bootstrap linux-image-arm64-16k,busybox-static,libssl3t64,libstdc++6 --variant=extract --architectures=arm64 \
        --skip=check/qemu
    cp "$work"/root/boot/vmlinuz-* "$work/kernel"
    cp tests/Kernel.Tests/testdata/init-16k "$work/root/init"
    (
        cd "$work/root"
        ln -sfnT usr/lib lib
        {
            printf '%s\n' init lib usr usr/bin usr/bin/busybox
            find usr/lib -type d
            find usr/lib/ld-* usr/lib/aarch64-linux-gnu -maxdepth 1 ! -type d
            find usr/lib/modules -regextype posix-extended -regex ".*/($drivers)\.ko.*" -o -name 'modules.*'
        } | LC_ALL=C sort | busybox cpio -o -H newc >../initrd 2>/dev/null
    )
    finish guest-arm64-16k
}

for system in amd64 arm64-16k; do
    if [ ! -d ".peers/guest-$system" ]; then
        say "building Debian 13 for QEMU in .peers/guest-$system"
        with_progress "build_${system//-/_}"
    fi
done
