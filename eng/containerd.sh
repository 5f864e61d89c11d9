# Read by eng/run.sh: starts a containerd of its own, with its socket, images and network plugin apart from others on the
# machine. Sets runtime to its socket and containerd to its process, or runtime to "none" after saying why.

home=$data/containerd
socket=$home/containerd.sock

# Prints why this machine cannot run containers; nothing if it can.
obstacle() {
    local packages=(containerd runc nftables)
    if [ "$(id -u)" -ne 0 ]; then
        echo "containers need root"
    elif [ "${#socket}" -gt 100 ]; then
        echo "the path of $socket is too long for a socket"
    elif ! command -v containerd >/dev/null || ! command -v runc >/dev/null || ! command -v nft >/dev/null; then
        command -v apt-get >/dev/null || { echo "containerd, runc and nft are not installed"; return; }
        say "installing ${packages[*]} from this system's packages, to run pods in containers (RUNTIME=none does not)" >&2
        { apt-get -qq update && apt-get -qq install -y --no-install-recommends "${packages[@]}"; } \
            >"$home/install.log" 2>&1 </dev/null || echo "they could not be installed: see $home/install.log"
    fi
}

configure() {
    local restricted=false
    # Some sandboxes forbid to protect a process from the kernel's out-of-memory killer: runc must not try.
    (echo -998 >/proc/self/oom_score_adj) 2>/dev/null || restricted=true
    cat >"$home/config.toml" <<TOML
version = 2
root = "$home/root"
state = "$home/state"
[grpc]
  address = "$socket"
[plugins."io.containerd.grpc.v1.cri"]
  restrict_oom_score_adj = $restricted
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "$home/plugins"
    conf_dir = "$home/cni"
[plugins."io.containerd.internal.v1.opt"]
  path = "$home/opt"
[plugins."io.containerd.nri.v1.nri"]
  disable = true
TOML
    # Earlier versions wrote this file, and the node leaves the network to any other plugin that it finds.
    rm -f "$home/cni/10-pods.conflist"
    ip link delete keelson0 2>/dev/null || true
}

start_containerd() {
    local tries
    # In a session of its own, so that Ctrl+C does not end it before the pods.
    setsid containerd -c "$home/config.toml" >"$home/log" 2>&1 </dev/null &
    containerd=$!
    for tries in $(seq 100); do
        ctr -a "$socket" version >/dev/null 2>&1 && return
        kill -0 "$containerd" 2>/dev/null || break
        sleep 0.1
    done
    return 1
}

mkdir -p "$home/cni" "$home/plugins"
why=$(obstacle)
if [ -z "$why" ]; then
    configure
    if ! start_containerd; then
        why="containerd did not start: see $home/log"
        [ -z "$containerd" ] || kill "$containerd" 2>/dev/null || true
        containerd=''
    fi
fi
if [ -n "$why" ]; then
    say "simulated nodes, because $why"
    runtime=none
else
    say "pods run in containers, using a private containerd in $home"
    runtime=$socket
fi
