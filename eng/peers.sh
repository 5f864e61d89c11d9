#!/bin/sh
# Fetches the programs that tests measure us against into .peers/ (git-ignored): etcd, etcdctl, etcdutl, kubectl,
# containerd and Prometheus of Debian 13, containerd of Debian 14, and clients of etcd and Kubernetes in Python and
# JavaScript for the system's own python3 and node. With micromamba, also Traefik and SeaweedFS of conda-forge. Nothing
# is installed.
#
#   eng/peers.sh           everything; returns at once when it is there already
#   eng/peers.sh --paths   prints PATH and PYTHONPATH lines to copy
#   eng/peers.sh --wine    only Wine of Debian 13
#   eng/peers.sh --arm64   only QEMU's emulator of processes, and the libraries of arm64, of Debian 13
#   eng/peers.sh --deployers      only OpenTofu, helmfile, Helm and Ansible of conda-forge
#   eng/peers.sh --etcd-servers   only etcd of Debian 12 and 14, for benchmarks
#
# Packages come through apt from the sources that this system already uses; only the suite is another one, read into
# a private apt root, so that the system's own package lists stay as they are.
set -eu

root=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd)
peers="$root/.peers"
suite=trixie
# Debian 12 has etcdctl 3.4, which speaks to servers in another way than its successors.
old_suite=bookworm
# Debian 14 has containerd 2.
new_suite=forky
stamp="$peers/complete-$suite-7"

die() {
    echo "peers.sh: $*" >&2
    if [ "${KEELSON_WITHOUT_PEERS:-}" = 1 ]; then
        echo "peers.sh: KEELSON_WITHOUT_PEERS=1: tests that need these programs will be skipped" >&2
        exit 0
    fi
    echo "peers.sh: tests that need these programs fail without them; KEELSON_WITHOUT_PEERS=1 skips them" >&2
    exit 1
}

print_paths() {
    echo "PATH=$peers/bin:\$PATH"
    echo "PYTHONPATH=$peers/python/usr/lib/python3/dist-packages"
}

# $1: folder of the private apt root, $2: suite that replaces the system's. Third-party sources are left out: they
# do not have that suite.
write_sources() {
    mkdir -p "$1/sources" "$1/lists/partial" "$1/cache/archives/partial"
    found=0
    for source in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
        if [ -f "$source" ] && grep -q "[ :]$codename\b" "$source"; then
            sed "s/\b$codename\b/$2/g" "$source" > "$1/sources/$(basename "$source")"
            found=1
        fi
    done
    [ "$found" = 1 ] || die "none of this system's apt sources names its suite '$codename'"
}

# $1: folder of the private apt root, then apt-get's arguments.
private_apt() {
    private=$1
    shift
    apt-get -q -q \
        -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts="$private/sources" \
        -o Dir::Etc::PreferencesParts=/dev/null \
        -o Dir::State::Lists="$private/lists" -o Dir::Cache="$private/cache" \
        -o APT::Architectures="$architectures" -o APT::Sandbox::User=root -o Debug::NoLocking=1 \
        -o Acquire::Languages=none -o Acquire::Retries=3 -o Acquire::http::Timeout=30 "$@"
}

# $1: folder with .deb files, $2: where to. Unpacked beside and moved at the end: never half a peer.
unpack() {
    rm -rf "$2.part"
    mkdir -p "$2.part"
    for package in "$1"/*.deb; do
        [ -f "$package" ] || continue
        dpkg-deb -x "$package" "$2.part" || die "cannot unpack $(basename "$package")"
    done
    rm -rf "$2"
    mv "$2.part" "$2"
}

# $1: a suite. Reads its package lists, once, into an apt root of its own.
read_lists() {
    apt_root="$work/$1"
    [ ! -d "$apt_root" ] || return 0
    write_sources "$apt_root" "$1"
    # An empty status: another suite's packages must not be weighed against what this system has installed.
    : > "$apt_root/status"
    private_apt "$apt_root" -o Dir::State::status="$apt_root/status" update \
        || die "cannot read the package lists of $1 through this system's apt sources"
}

# $1: a suite, $2: where its packages are unpacked, then their names.
fetch_packages() {
    from=$1
    target=$2
    shift 2
    read_lists "$from"
    # Without those that were unpacked elsewhere before.
    rm -rf "$apt_root/packages"
    mkdir -p "$apt_root/packages"
    (cd "$apt_root/packages" && private_apt "$apt_root" -o Dir::State::status="$apt_root/status" download "$@") \
        || die "cannot download $* of $from"
    unpack "$apt_root/packages" "$target"
}

fetch_programs() {
    fetch_packages "$suite" "$peers/etcd" etcd-server etcd-client kubectl
    mkdir -p "$peers/bin"
    for program in etcd etcdctl etcdutl kubectl; do
        [ -x "$peers/etcd/usr/bin/$program" ] || die "the packages of $suite hold no $program"
        ln -sfn "../etcd/usr/bin/$program" "$peers/bin/$program"
        case "$program" in
            etcd) argument=--version ;;
            kubectl) argument="version --client" ;;
            *) argument=version ;;
        esac
        # Two words for kubectl.
        # shellcheck disable=SC2086
        "$peers/bin/$program" $argument > /dev/null \
            || die "$program of $suite does not run on this system"
    done
}

fetch_prometheus() {
    fetch_packages "$suite" "$peers/prometheus" prometheus promtool
    mkdir -p "$peers/bin"
    for program in prometheus promtool; do
        ln -sfn "../prometheus/usr/bin/$program" "$peers/bin/$program"
        "$peers/bin/$program" --version > /dev/null || die "$program of $suite does not run on this system"
    done
}

fetch_old_etcdctl() {
    fetch_packages "$old_suite" "$peers/etcd-$old_suite" etcd-client
    ln -sfn "../etcd-$old_suite/usr/bin/etcdctl" "$peers/bin/etcdctl-3.4"
    "$peers/bin/etcdctl-3.4" version > /dev/null || die "etcdctl of $old_suite does not run on this system"
}

# $1: a suite, $2: its folder in .peers. Beside the one that the system has: nodes run pods with each release.
fetch_containerd() {
    fetch_packages "$1" "$peers/$2" containerd
    "$peers/$2/usr/bin/containerd" --version > /dev/null || die "containerd of $1 does not run on this system"
}

# A newer kubectl that this system has installed is tried too; one version is enough for those who have none.
find_other_kubectl() {
    other=$(dpkg -L kubectl 2> /dev/null | grep '/kubectl\.1\.33$' || true)
    if [ -x "$other" ]; then
        ln -sfn "$other" "$peers/bin/kubectl-1.33"
    fi
}

# The suite of the system's own python3, and its installed packages count: only what is missing is fetched.
fetch_python_clients() {
    mkdir -p "$peers/python"
    modules="etcd3, etcd3gw, kubernetes"
    packages="python3-etcd3 python3-etcd3gw python3-kubernetes"
    if /usr/bin/python3 -c "import $modules" 2> /dev/null; then
        return
    fi
    read_lists "$codename"
    # One word for each package.
    # shellcheck disable=SC2086
    private_apt "$apt_root" -y --no-install-recommends --download-only install $packages > /dev/null \
        || die "cannot download $packages of $codename"
    unpack "$apt_root/cache/archives" "$peers/python"
    PYTHONPATH="$peers/python/usr/lib/python3/dist-packages" /usr/bin/python3 -c "import $modules" \
        || die "$packages of $codename do not load in /usr/bin/python3"
}

# The versions that the lock file names. No package's scripts are run.
fetch_node_clients() {
    command -v npm > /dev/null || die "npm is missing: apt-get install npm"
    rm -rf "$peers/node"
    mkdir -p "$peers/node"
    cp "$root/tests/Compatibility/testdata/clients/package.json" \
        "$root/tests/Compatibility/testdata/clients/package-lock.json" "$peers/node/"
    (cd "$peers/node" && npm ci --ignore-scripts --no-audit --no-fund > /dev/null) \
        || die "npm cannot fetch the packages of tests/Compatibility/testdata/clients/package-lock.json"
}

# Debian has neither. Their tests are skipped on a system without micromamba.
fetch_forge_programs() {
    [ ! -x "$peers/forge/bin/weed" ] && command -v micromamba > /dev/null || return 0
    rm -rf "$peers/forge"
    micromamba create --quiet --yes --prefix "$peers/forge" --override-channels --channel conda-forge \
        traefik=3.7.1 seaweedfs=4.18 > /dev/null || die "micromamba cannot fetch traefik and seaweedfs"
}

# They take 1.3 GB, so only the part native fetches them. The environment holds its own path and cannot be moved into
# place, so a file marks it as complete.
fetch_deployers() {
    [ ! -f "$peers/deployers/complete-1" ] && command -v micromamba > /dev/null || return 0
    rm -rf "$peers/deployers"
    micromamba create --quiet --yes --prefix "$peers/deployers" --override-channels --channel conda-forge \
        opentofu=1.11.5 terraform-provider-kubernetes=3.1.0 helmfile=1.5.2 kubernetes-helm=4.2.0 \
        ansible=13.4.0 python=3.14 python-kubernetes=35.0.0 > /dev/null \
        || die "micromamba cannot fetch OpenTofu, helmfile and Ansible"
    : > "$peers/deployers/complete-1"
}

# Debian 12's Wine 8 keeps a stale handler when .NET 10 has caught a rethrown exception, and the thread dies at a later
# one. This Wine needs the C library of its own release, so its two programs are pointed at that.
fetch_wine() {
    fetch_packages "$suite" "$peers/wine" wine64 libwine libc6 libunwind8 libz-mingw-w64 patchelf
    install_wine "$peers/wine/usr"
}

# $1: the folder usr of the unpacked packages.
install_wine() {
    libraries="$1/lib/x86_64-linux-gnu"
    loader="$libraries/ld-linux-x86-64.so.2"
    for program in wine64 wineserver64; do
        "$loader" --library-path "$libraries" "$1/bin/patchelf" --set-interpreter "$loader" \
            --force-rpath --set-rpath "$libraries" "$1/lib/wine/$program"
    done
    # Wine looks for its parts under these names.
    ln -sf wine64 "$1/lib/wine/wine"
    ln -sf wineserver64 "$1/lib/wine/wineserver"
    ln -sfn . "$1/share/wine/wine"
    # The package's script would add this library, with the mark by which Wine knows its own.
    zlib="$libraries/wine/x86_64-windows/zlib1.dll"
    cp "$1/x86_64-w64-mingw32/lib/zlib1.dll" "$zlib"
    printf 'Wine builtin DLL' | dd of="$zlib" bs=32 seek=2 conv=notrunc,sync status=none
    ln -sf usr/lib/wine/wine64 "$peers/wine/wine"
}

# Unpacked and not installed, since QEMU's package would register itself with the kernel for the whole machine.
fetch_arm64() {
    architectures="$architectures,arm64"
    fetch_packages "$suite" "$peers/arm64" qemu-user libc6:arm64 libgcc-s1:arm64 libstdc++6:arm64 libssl3t64:arm64 \
        libzstd1:arm64 zlib1g:arm64
    # Programs look for their loader in /lib, which no package has.
    ln -s usr/lib "$peers/arm64/lib"
}

begin_work() {
    for tool in apt-get dpkg-deb sed; do
        command -v "$tool" > /dev/null || die "$tool is missing: the programs come from Debian packages"
    done
    codename=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
    [ -n "$codename" ] || die "this system does not name its Debian suite"
    architectures=$(dpkg --print-architecture)
    mkdir -p "$peers"
    work="$peers/work"
    rm -rf "$work"
}

# $1: a path that exists once the command after it has fetched its programs.
fetch_once() {
    [ ! -e "$1" ] || return 0
    shift
    begin_work
    "$@"
    rm -rf "$work"
}

if [ "${1:-}" = --wine ]; then
    fetch_once "$peers/wine/wine" fetch_wine
    exit 0
fi
if [ "${1:-}" = --arm64 ]; then
    fetch_once "$peers/arm64" fetch_arm64
    exit 0
fi
if [ "${1:-}" = --deployers ]; then
    fetch_deployers
    exit 0
fi
if [ "${1:-}" = --etcd-servers ]; then
    for release in "$old_suite" "$new_suite"; do
        fetch_once "$peers/etcd-server-$release" fetch_packages "$release" "$peers/etcd-server-$release" etcd-server
    done
    exit 0
fi
if [ "${1:-}" = --paths ]; then
    print_paths
    exit 0
fi
fetch_forge_programs
if [ -f "$stamp" ] && [ -d "$peers/containerd-$new_suite" ]; then
    exit 0
fi
begin_work
if [ ! -f "$stamp" ]; then
    fetch_programs
    fetch_old_etcdctl
    fetch_containerd "$suite" containerd
    fetch_prometheus
    find_other_kubectl
    fetch_python_clients
    fetch_node_clients
fi
fetch_containerd "$new_suite" "containerd-$new_suite"
rm -rf "$work"
: > "$stamp"
echo "peers.sh: $("$peers/bin/etcd" --version | head -n 1), kubectl $("$peers/bin/kubectl" version --client | head -n 1), in .peers/"
