# Sourced by eng/test.sh. The tests of the path that the libraries take on Windows and macOS:
# see docs/internals/libraries.md.

# Copies each build into a folder "portable" beside it, with the switch in its runtime settings. So the programs that
# a suite starts avoid Linux's calls too.
copy_with_portable_switch() {
    local folder settings
    for folder in artifacts/bin/*/release; do
        rm -rf "${folder%/*}/portable"
        cp -al "$folder" "${folder%/*}/portable"
    done
    for settings in artifacts/bin/*/portable/*.runtimeconfig.json; do
        grep -q AvoidLinuxCalls "$settings" ||
            sed -i 's/"configProperties": {/& "Keelson.AvoidLinuxCalls": true,/' "$settings"
        grep -q AvoidLinuxCalls "$settings" || fail "expected configProperties in $settings, found none"
    done
}

# $@: suites.
run_on_portable_path() {
    local configuration=Portable
    copy_with_portable_switch
    # Only Linux's path has threads of its own for sockets.
    local omitted='method == Stream_ThatIsBrief_ContinuesOnTheSocketsThread'
    run_suites "!(cat == Slow || cat == Native || cat == System || cat == Wine || $omitted)" "$@"
}

# Builds the stand-in for dotnet.exe, and gives Wine a Windows 10 of its own.
prepare_wine() {
    export WINEPREFIX=$PWD/.state/wine WINEDEBUG=fixme-all KEELSON_WINDOWS_DOTNET=$PWD/out/wine/dotnet.exe
    export PATH=$PWD/.peers/wine:$PATH WINESERVER=$PWD/.peers/wine/usr/lib/wine/wineserver
    # Wine would offer to download Gecko and Mono, and add entries to the user's menus.
    export WINEDLLOVERRIDES='mshtml=;winemenubuilder.exe='
    dotnet_with_progress publish tests/Wine -c Release -r win-x64 --self-contained -o out/wine -p:RunAnalyzers=false \
        --artifacts-path out/artifacts/wine -p:KeelsonLockFolder=out/artifacts/wine/locks
    cp out/wine/Keelson.Wine.exe "$KEELSON_WINDOWS_DOTNET"
    mkdir -p "$WINEPREFIX"
    [ ! -d "$WINEPREFIX/dosdevices" ] || ln -sfn / "$WINEPREFIX/dosdevices/z:"
    WINEDLLOVERRIDES="mscoree=;$WINEDLLOVERRIDES" wine winecfg -v win10 >"$logs/winecfg.log" 2>&1 </dev/null
}

# $1: a suite, $2: a regular expression for the full names of its tests. Adds to what is counted.
run_under_wine() {
    local log=$logs/$1.wine.log status=0 omitted count
    omitted=$(grep -vE '^(#|$)' tests/Wine/omitted.txt | paste -sd '|')
    timeout --foreground --kill-after=30 "$suite_seconds_max" \
        wine "$KEELSON_WINDOWS_DOTNET" test "$(output_folder "$1")/$1.dll" "$2" "$omitted" \
        >"$log" 2>&1 </dev/null || status=$?
    count=$(grep -c '^  Passed ' "$log") || true
    passed=$((passed + count))
    printf '%5d s  %s under Wine: %d passed\n' "$SECONDS" "${1#Keelson.}" "$count"
    if [ "$status" -ne 0 ]; then
        failures_in "$log" | head -n 200 || true
        report_broken "$1 failed under Wine (exit $status): $(tail -n 1 "$log"); see $log"
    fi
}

classes_with_real_files() {
    grep -rlE --include='*Tests.cs' 'CreateTempSubdirectory|GetTempPath' tests/Store.Tests |
        xargs basename -s .cs | paste -sd '|'
}

part_portable() {
    run_on_portable_path Keelson.{Store,StoreServer,Embedding,Rpc,Chaos}.Tests
}

part_wine() {
    if ! is_debian_x64; then
        warn "the tests under Wine are skipped, because they need Debian on x86-64"
        return
    fi
    prepare_wine
    run_under_wine Keelson.Embedding.Tests .
    # The other tests of the engine use simulated disks, which are the same on every system.
    run_under_wine Keelson.Store.Tests "\.($(classes_with_real_files))\b"
    run_under_wine Keelson.StoreServer.Tests '\.(Repairs|CatchUp|Upgrades)\.'
    run_suites 'cat == Wine' Keelson.Embedding.Tests
    # dotnet format would follow Wine's link to the root directory, and fail somewhere in /proc.
    rm -f "$WINEPREFIX/dosdevices/z:"
}
