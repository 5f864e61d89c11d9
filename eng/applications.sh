#!/usr/bin/env bash
# nginx and PostgreSQL under Patroni on three masters, through a full disk, a drain and a restore.
# usage: eng/applications.sh [options]
source "$(dirname "$0")/environment.sh"

[ "$(id -u)" = 0 ] || fail "machines in network namespaces need root"
root=.state/applications/root

# The image's one layer, from this machine's apt sources. The directory stays, for psql.
if [ ! -f "$root.tar" ]; then
    command -v mmdebstrap >/dev/null || fail "the image is made by mmdebstrap: install that Debian package"
    say "building an image with nginx, PostgreSQL and Patroni (the first time takes a few minutes)"
    rm -rf --one-file-system "$root"
    mkdir -p "$root"
    mapfile -t sources < <(find /etc/apt -name 'sources.list' -o -name 'debian.sources')
    with_progress mmdebstrap --quiet --variant=essential --include=nginx-light,postgresql,patroni,python3-kubernetes \
        "$(source /etc/os-release && echo "$VERSION_CODENAME")" "$root" "${sources[@]}"
    tar -C "$root" -cf "$root.new" --exclude=./usr/share/{doc,man,locale} --exclude={'libLLVM*','libz3*',bitcode} .
    mv "$root.new" "$root.tar"
fi

eng/peers.sh
exec eng/masters.sh applications --root "$root" "$@"
