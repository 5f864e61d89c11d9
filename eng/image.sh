#!/usr/bin/env bash
# Packs the program as a container image, and writes the manifest that runs three store members from it. The image has
# no shell: only the program, the keelson-store beside it, the libraries of this system that they need, public CAs and
# time zones.
# usage: eng/image.sh PROGRAM VERSION FOLDER     exits with 3 if this system lacks a library of the image
source "$(dirname "$0")/environment.sh"
source eng/oci.sh

program=$1 version=$2 folder=$3
# Images without a distribution commonly give their user this number.
user=65532
# Docker gives a new volume the owner of the folder that it covers. All but the first are usual with etcd's image.
data_folders=(var/lib/keelson var/lib/etcd var/etcd etcd-data etcd data)
variables='"PATH=/usr/local/bin:/usr/bin", "SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt"'
work=$(mktemp -d)
root=$work/root
trap 'rm -rf "$work"' EXIT
umask 022

give_up() {
    warn "there is no container image, because $*"
    exit 3
}

# $1: a library's name. Prints its path for the program's architecture, or nothing. ldd knows only this machine's.
find_library() {
    local kind=x86-64
    [ "$(architecture)" = amd64 ] || kind=AArch64
    PATH=$PATH:/sbin:/usr/sbin ldconfig -p |
        awk -v name="$1" -v kind="$kind" '$1 == name && index($2, kind) && !/hwcap/ && !found++ { print $NF }'
}

# $1: a file of this system. Adds its package's licence, and the record by which scanners know its version.
credit() {
    local package path
    path=$(readlink -f "$1")
    if package=$(dpkg-query -S "$path" 2>/dev/null || dpkg-query -S "${path#/usr}" 2>/dev/null); then
        package=${package%%: *}
        mkdir -p "$root/var/lib/dpkg/status.d"
        dpkg-query -s "$package" >"$root/var/lib/dpkg/status.d/${package%:*}"
        add_file "/usr/share/doc/${package%:*}/copyright"
    elif command -v rpm >/dev/null; then
        for path in $(rpm --query --licensefiles --file "$path"); do
            add_file "$path"
        done
    fi
}

add_file() { [ ! -f "$1" ] || install -D -m 644 "$1" "$root$1"; }

# $1: a library's name. Adds it with the libraries that it needs.
add_library() {
    local path
    path=$(find_library "$1")
    [ -n "$path" ] || give_up "this system has no $1 for $(architecture); in Debian, install libssl3:$(architecture)"
    [ ! -e "$root$path" ] || return 0
    install -D -m 755 "$path" "$root$path"
    credit "$path"
    add_libraries_of "$path"
}

add_libraries_of() {
    local name
    for name in $(LC_ALL=C readelf --dynamic "$1" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p'); do
        add_library "$name"
    done
}

add_program() {
    local loader store=/usr/bin/keelson
    install_programs "$program" "$root/usr/bin"
    if [ -e "$root/usr/bin/keelson-store" ]; then
        store=/usr/bin/keelson-store
        variables+=', "KEELSON_STORE_PROGRAM='$store'"'
    fi
    install -D -m 644 LICENSE "$root/usr/share/doc/keelson/copyright"
    # etcd's image has its program here, and under that name ours is the store.
    mkdir -p "$root/usr/local/bin"
    ln -s "$store" "$root/usr/local/bin/etcd"
    # Health checks that were written for that image call `etcdctl endpoint health`.
    ln -s "$store" "$root/usr/local/bin/etcdctl"
    add_libraries_of "$program"
    # .NET loads OpenSSL at its first use.
    add_library libssl.so.3
    loader=$(LC_ALL=C readelf --program-headers "$program" | sed -n 's/.*interpreter: \(.*\)\]/\1/p')
    install -D -m 755 "$(find_library "${loader##*/}")" "$root$loader"
}

# Debian keeps the public CAs apart from those that this machine's owner has added, which stay out of the image.
add_authorities() {
    local public=(/usr/share/ca-certificates/mozilla/*.crt) bundle
    mkdir -p "$root/etc/ssl/certs"
    if [ -f "${public[0]}" ]; then
        awk 1 "${public[@]}" >"$root/etc/ssl/certs/ca-certificates.crt"
        credit "${public[0]}"
        return
    fi
    for bundle in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem; do
        if [ -f "$bundle" ]; then
            say "the image trusts the CAs in $bundle"
            install -m 644 "$bundle" "$root/etc/ssl/certs/ca-certificates.crt"
            return
        fi
    done
    give_up "this system has no CA certificates"
}

add_system_files() {
    printf 'root:x:0:0::/:/sbin/nologin\nkeelson:x:%s:%s::/var/lib/keelson:/sbin/nologin\n' $user $user >"$root/etc/passwd"
    printf 'root:x:0:\nkeelson:x:%s:\n' $user >"$root/etc/group"
    echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
    add_file /etc/os-release
    add_file /etc/debian_version
    [ ! -d /usr/share/zoneinfo ] || cp -R /usr/share/zoneinfo "$root/usr/share"
    mkdir -p "$root/var/lib"
    mkdir -m 1777 "$root/tmp"
}

# Only tar can give files to another user without being root.
write_layer() {
    local same_each_time=(--numeric-owner --sort name --mtime @0)
    (cd "$root" && tar "${same_each_time[@]}" --owner 0 --group 0 -cf "$work/layer" -- *)
    (cd "$root" && mkdir -m 700 "${data_folders[@]}")
    tar -C "$root" "${same_each_time[@]}" --owner $user --group $user -rf "$work/layer" "${data_folders[@]}"
}

say "packing the container image"
command -v readelf >/dev/null || give_up "readelf is missing; install binutils"
add_program
add_authorities
add_system_files
write_layer
write_image "$work/layer" "localhost/keelson:$version" '{
    "User": "'$user:$user'",
    "Entrypoint": ["/usr/bin/keelson"],
    "Cmd": ["/usr/local/bin/etcd"],
    "ExposedPorts": {"2379/tcp": {}, "2380/tcp": {}},
    "WorkingDir": "/var/lib/keelson",
    "Env": ['"$variables"'],
    "Labels": {"org.opencontainers.image.title": "Keelson", "org.opencontainers.image.version": "'"$version"'"}
}' "$folder/keelson-$version-image-$(architecture).tar"
sed "s/:VERSION\$/:$version/" eng/package/store.yaml >"$folder/keelson-$version-store.yaml"
