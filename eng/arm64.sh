# Sourced by eng/test.sh. Runs the native program for arm64 on an x86-64 machine, through QEMU's emulation of a process.
# That tests its instructions, system calls and files, but not ARM's order of memory accesses: see docs/tests.md.

# The classes that start the program as a store or as `keelson up`, and need neither root nor a memory limit. QEMU's own
# memory would count towards a limit, and containerd cannot start the program as a network plugin. Tests of
# several masters wait for `keelson status`, whose calls time out while QEMU still translates its code.
arm64_classes=(
    StoreCommandTests StoreToolsTests EtcdctlTests ClusterTests GatewayTests SecureStoreTests StoreProcessTests
    OurSnapshotTests RealSnapshotTests KubectlScriptTests WorkloadScriptTests CustomResourceTests
)

need_cross_compiler() { need aarch64-linux-gnu-gcc gcc-aarch64-linux-gnu libc6-dev-arm64-cross; }

# Builds out/linux-arm64/keelson, unless it is of these sources.
provide_arm64_program() {
    if [ "$(cat out/linux-arm64.sources 2>/dev/null)" != "$(source_hash)" ]; then
        PLATFORM=linux-arm64 eng/build.sh
    fi
    [ ! -e out/linux-arm64/keelson.dll ] ||
        fail "out/linux-arm64 is no native program: \`make build PLATFORM=linux-arm64\` says why"
}

# $1: the program. Writes a script that starts it under QEMU to KEELSON_PROGRAM. The processor is that of a
# Raspberry Pi 5. QEMU's default one also signs pointers, which is slow to emulate.
write_emulated_program() {
    mkdir -p "${KEELSON_PROGRAM%/*}"
    printf '#!/usr/bin/env bash\nexec %q -cpu cortex-a76 -L %q %q "$@"\n' \
        "$KEELSON_QEMU_ARM64" "$PWD/.peers/arm64" "$1" >"$KEELSON_PROGRAM"
    chmod +x "$KEELSON_PROGRAM"
}

part_arm64() {
    if ! is_debian_x64; then
        warn "the tests of the arm64 program are skipped, because they need Debian on x86-64"
        return
    fi
    provide_arm64_program
    local classes
    local -x KEELSON_QEMU_ARM64=$PWD/.peers/arm64/usr/bin/qemu-aarch64 KEELSON_PROGRAM=$PWD/out/emulated/keelson
    write_emulated_program "$PWD/out/linux-arm64/keelson"
    classes=$(IFS='|' && echo "${arm64_classes[*]}")
    # Emulation is ten times slower, so the tests keep their time limits only if they run one after the other.
    local suite suite_settings=(NUnit.NumberOfTestWorkers=0)
    for suite in Keelson.{NodeAgent.Tests,Cli.Tests,Compatibility}; do
        run_suites "cat == Arm64 || class =~ '[.]($classes)$'" "$suite"
    done
}
