#!/usr/bin/env bash
# Publishes keelson and keelson-store to out/keelson: native files that need no .NET. Without a C compiler, which links
# them, they are built for the .NET runtime, which must then be on the machine.
# usage: eng/build.sh [store]     with that word, only keelson-store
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
    dotnet restore src/StoreProgram "${options[@]}" "$@" -v q >out/restore.log 2>&1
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

# $1: a project, $2: its executable, $3: how long that takes. Each is published apart, as they share names of files.
publish() {
    local folder=out/artifacts/publish/$rid/$2
    say "publishing $2 (the first time takes $3 on two cores)"
    rm -rf "$folder"
    dotnet_with_progress publish "$1" --no-restore -c "$configuration" "${options[@]}" "${kind[@]}" \
        -p:PublishDocumentationFiles=false -p:PublishReferencesDocumentationFiles=false \
        -p:NativeDebugSymbols=false -p:CopyOutputSymbolsToPublishDirectory=false -o "$folder"
    mkdir -p "$target"
    if [ -e "$folder/$2.dll" ]; then
        rm -f "$target.sources"
        cp -a --remove-destination "$folder/." "$target"
    else
        cp --remove-destination "$folder/$2" "$target"
    fi
    say "$target/$2 is built ($(du -h "$target/$2" | cut -f 1))"
}

[[ ${1:-store} = store ]] || fail "expected the word store or none, found $1"
sources=$(source_hash)
say "restoring packages"
mkdir -p out
choose_kind
rm -f "$target.store-sources"
[ $# -gt 0 ] || rm -rf "$target" "$target.sources"
publish src/StoreProgram keelson-store "a few minutes"
echo "$sources" >"$target.store-sources"
if [ $# -eq 0 ]; then
    publish src/Cli keelson "about ten minutes"
    echo "$sources" >"$target.sources"
fi
