# Sourced by eng/test.sh. Before anything is built, finds what its parts need, and installs that or says how to.

# Debian's names for what is missing, and for what of that no test can skip.
missing=()
essential=()

# eng/peers.sh takes its programs from other releases in the same apt sources, which only Debian itself has.
is_debian() { grep -qx 'ID=debian' /etc/os-release 2>/dev/null; }

is_debian_x64() { is_debian && [ "$(uname -m)" = x86_64 ]; }

is_root() { [ "$(id -u)" -eq 0 ]; }

# $1: a program or an absolute path.
is_installed() { [[ $1 = /* && -e $1 ]] || PATH=$PATH:/usr/sbin:/sbin command -v "$1" >/dev/null; }

# $1: a program or an absolute path, then the packages that bring it. Without it, some tests are skipped.
want() { is_installed "$1" || missing+=("${@:2}"); }

# The same for what a part cannot run without.
need() {
    if ! is_installed "$1"; then
        missing+=("${@:2}")
        essential+=("$1")
    fi
}

starts_peers() { has_part system || has_part long || has_part slow || has_part native || has_part arm64; }

find_missing() {
    find_missing_for_kernel
    if has_part lint || has_part packages || starts_peers; then
        need npm npm
    fi
    if has_part slow || has_part native || has_part packages; then
        is_installed clang || need gcc gcc libc6-dev
        need readelf binutils
        need git git
    fi
    if has_part arm64 && is_debian_x64; then
        need_cross_compiler
    fi
    starts_peers || return 0
    need curl curl
    # The latest release is built from the history.
    need git git
    need openssl openssl
    need pgrep procps
    need /usr/bin/python3 python3
    want /usr/share/zoneinfo tzdata
    want dig bind9-dnsutils
    want chromium chromium fonts-dejavu-core
    # The manual's commands run on machines of their own.
    want /lib/systemd/systemd systemd
    is_root || return 0
    want containerd containerd runc
    want /usr/lib/cni/bridge containernetworking-plugins
    want /usr/share/doc/busybox-static busybox-static
    want mkfs.ext4 e2fsprogs
    want ip iproute2
    want nft nftables
    want iptables iptables
    want conntrack conntrack
    want wg wireguard-tools
    want wireguard-go wireguard-go
    want tcpdump tcpdump
    want tinyproxy tinyproxy-bin
    has_part native || return 0
    # Patroni keeps its lock in the store. Its package would be content with the client of any other store.
    want patroni patroni postgresql
    want /usr/lib/python3/dist-packages/etcd python3-etcd
}

install_missing() {
    if ! is_debian; then
        [ "${#essential[@]}" -eq 0 ] || fail "install these with this system's package manager: ${essential[*]}"
        warn "tests that need these packages of Debian are skipped: ${missing[*]}"
    elif ! is_root; then
        fail "packages are missing. Run: sudo apt-get install --no-install-recommends ${missing[*]}"
    else
        say "installing ${missing[*]}"
        with_progress apt_install "${missing[@]}"
    fi
}

apt_install() {
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null </dev/null
}

provide_prerequisites() {
    require_sdk
    find_missing
    [ "${#missing[@]}" -eq 0 ] || install_missing
    if has_part wine && is_debian_x64; then
        say "fetching Wine into .peers"
        with_progress eng/peers.sh --wine
    fi
    if has_part arm64 && is_debian_x64; then
        say "fetching QEMU and the libraries of arm64 into .peers"
        with_progress eng/peers.sh --arm64
    fi
    if has_part native && is_debian_x64; then
        say "fetching OpenTofu, helmfile and Ansible into .peers"
        with_progress eng/peers.sh --deployers
    fi
    fetch_for_kernel
    starts_peers || return 0
    is_root || warn "without root, the tests with containers, networks and mounts are skipped"
    if is_debian; then
        say "fetching etcd, kubectl and client libraries into .peers"
        with_progress eng/peers.sh
    else
        warn "the tests with etcd, kubectl and other real programs are skipped, because those come from Debian"
        export KEELSON_WITHOUT_PEERS=1
    fi
    eng/page.sh --install
}
