#!/usr/bin/env bash
# Packs the program for machines, with the keelson-store beside it if there is one: a tarball and a Debian package.
# usage: eng/archives.sh PROGRAM VERSION FOLDER
source "$(dirname "$0")/environment.sh"

program=$1 version=$2 folder=$3
architecture=$(architecture)
# The project has no mailbox, so whoever distributes the package names theirs, as for Debian's own tools.
maintainer="${DEBFULLNAME:-The Keelson authors} <${DEBEMAIL:-nobody@keelson.invalid}>"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

pack_tarball() {
    install_programs "$program" "$work/tar"
    install -m 644 LICENSE "$work/tar"
    (cd "$work/tar" && tar --owner 0 --group 0 -cz keelson* LICENSE) \
        >"$folder/keelson-$version-linux-$architecture.tar.gz"
}

# Read from the file, because dpkg-shlibdeps knows neither another architecture nor OpenSSL, which is loaded later.
list_libraries() {
    local glibc
    glibc=$(grep -aoE 'GLIBC_2\.[0-9]+' "$program" | sort -uV | tail -n 1)
    printf 'libc6 (>= %s), libssl3t64 | libssl3' "${glibc#GLIBC_}"
    ! grep -aq 'libstdc++\.so\.6' "$program" || printf ', libstdc++6'
}

# Debian Policy, sections 4.4 and 12.7.
write_changelog() {
    printf 'keelson (%s) unstable; urgency=medium\n\n' "$version"
    printf '  * CHANGELOG.md in the sources lists what has changed.\n\n'
    printf ' -- %s  %s\n' "$maintainer" "$(date -R)"
}

pack_debian() {
    local root=$work/deb
    install_programs "$program" "$root/usr/bin"
    install -D -m 644 LICENSE "$root/usr/share/doc/keelson/copyright"
    install -D -m 755 -t "$root/DEBIAN" eng/package/debian/{postinst,prerm,postrm}
    write_changelog | gzip -9n >"$root/usr/share/doc/keelson/changelog.gz"
    cat >"$root/DEBIAN/control" <<CONTROL
Package: keelson
Version: $version
Architecture: $architecture
Maintainer: $maintainer
Section: admin
Priority: optional
Installed-Size: $(du -sk "$root/usr" | cut -f 1)
Depends: $(list_libraries), ca-certificates, containerd, nftables
Suggests: wireguard-tools, wireguard-go
Description: Kubernetes cluster and etcd-compatible store in one program
 Runs a replicated key-value store, the Kubernetes API server, controllers,
 the scheduler and a node. "keelson setup" starts a cluster or joins one.
CONTROL
    dpkg-deb --root-owner-group -Zgzip --build "$root" "$folder/keelson_${version}_$architecture.deb" >/dev/null
}

say "packing the program for machines"
pack_tarball
if command -v dpkg-deb >/dev/null; then
    pack_debian
else
    warn "dpkg-deb is not installed, so there is no Debian package"
fi
