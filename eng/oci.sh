# Sourced by scripts that make a container image, which takes no daemon and no registry.
# The format is that of the OCI image specification 1.1 (image-layout.md, manifest.md, config.md).

# Writes an archive with an image of one layer.
# $1: the layer's tar file, $2: the image's name, $3: the JSON of its settings, $4: the archive
write_image() (
    local oci=application/vnd.oci.image layout layer config manifest
    layout=$(mktemp -d)
    trap 'rm -rf "$layout"' EXIT
    mkdir -p "$layout/blobs/sha256"

    # Stores standard input under its digest, and prints that.
    add_blob() {
        local digest
        digest=$(tee "$layout/blob" | sha256sum | cut -d ' ' -f 1)
        mv "$layout/blob" "$layout/blobs/sha256/$digest"
        echo "$digest"
    }

    # $1: the end of a media type, $2: a digest. Prints the members of a descriptor.
    describe() {
        printf '"mediaType":"%s.%s","digest":"sha256:%s","size":%s' \
            "$oci" "$1" "$2" "$(stat -c %s "$layout/blobs/sha256/$2")"
    }

    layer=$(gzip -n <"$1" | add_blob)
    config=$(printf '{"architecture":"%s","os":"linux","config":%s,"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
        "$(architecture)" "$3" "$(sha256sum <"$1" | cut -d ' ' -f 1)" | add_blob)
    manifest=$(printf '{"schemaVersion":2,"mediaType":"%s","config":{%s},"layers":[{%s}]}' "$oci.manifest.v1+json" \
        "$(describe config.v1+json "$config")" "$(describe layer.v1.tar+gzip "$layer")" | add_blob)
    printf '{"schemaVersion":2,"manifests":[{%s,"annotations":{"%s":"%s","%s":"%s"}}]}' \
        "$(describe manifest.v1+json "$manifest")" io.containerd.image.name "$2" \
        org.opencontainers.image.ref.name "${2##*:}" >"$layout/index.json"
    printf '{"imageLayoutVersion":"1.0.0"}' >"$layout/oci-layout"
    # Docker's own archive format has this file in place of the index.
    printf '[{"Config":"blobs/sha256/%s","RepoTags":["%s"],"Layers":["blobs/sha256/%s"]}]' \
        "$config" "$2" "$layer" >"$layout/manifest.json"
    tar -C "$layout" --owner 0 --group 0 --sort name --mtime @0 -cf "$4" oci-layout index.json manifest.json blobs
)
