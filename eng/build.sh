#!/usr/bin/env bash
# Publishes the program to out/keelson: one native file that needs no .NET. Without a C compiler, which links it, the
# program is built for the .NET runtime, which must then be on the machine.
# PLATFORM=linux-arm64 or linux-x64 in the environment: for machines of another kind than this one, in out/PLATFORM
source "$(dirname "$0")/environment.sh"

rid=$(runtime_identifier)
# Own lock files: a build for one platform must not change those that are checked in.
options=(-r "$rid" -p:KeelsonLockFolder=out/artifacts/publish/locks -p:RunAnalyzers=false)
target=$(program_folder)
linker=gcc
if [ "$target" != out/keelson ]; then
    machine=$([ "$rid" = linux-arm64 ] && echo aarch64 || echo x86_64)
    linker=$machine-linux-gnu-gcc
    command -v "$linker" >/dev/null \
        || fail "a program for $rid needs $linker: install the package gcc-${machine//_/-}-linux-gnu"
    # The native compiler's targets pass an option that only clang has; an option that is there already takes its place.
    mkdir -p out
    printf '#!/usr/bin/env bash\nexec %s "${@/#--target=*/-pthread}"\n' "$linker" >out/linker
    chmod +x out/linker
    options+=("-p:CppCompilerAndLinker=$PWD/out/linker" "-p:ObjCopyName=$machine-linux-gnu-objcopy")
fi

# $@: what makes this kind of program
restore() {
    with_progress restore_quietly "$@"
}

restore_quietly() {
    dotnet restore src/Cli "${options[@]}" "$@" -v q >out/restore.log 2>&1
}

choose_kind() {
    local without="building for the .NET runtime instead, which starts more slowly"
    if ! command -v clang >/dev/null && ! command -v "$linker" >/dev/null; then
        warn "no C compiler (clang or gcc) to link a native program: $without"
    elif restore -p:KeelsonNative=true; then
        kind=(-p:KeelsonNative=true)
        return
    else
        warn "the native compiler did not restore (out/restore.log): $without"
    fi
    kind=(--self-contained false -p:PublishReadyToRun=true)
    restore -p:PublishReadyToRun=true && return
    kind=(--self-contained false)
    restore || fail "the packages did not restore: $(cat out/restore.log)"
}

sources=$(source_hash)
say "restoring packages"
mkdir -p out
choose_kind
say "publishing to $target (the first time takes about ten minutes on two cores)"
rm -rf "$target" "$target.sources"
dotnet_with_progress publish src/Cli --no-restore -c "$configuration" "${options[@]}" "${kind[@]}" \
    -p:PublishDocumentationFiles=false -p:PublishReferencesDocumentationFiles=false \
    -p:NativeDebugSymbols=false -p:CopyOutputSymbolsToPublishDirectory=false -o "$target"
# Those of the libraries come all the same, and a native program has no use for them.
rm -f "$target"/*.pdb
echo "$sources" >"$target.sources"
say "$target/keelson is built ($(du -h "$target/keelson" | cut -f 1))"
