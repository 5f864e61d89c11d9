#!/usr/bin/env bash
# Runs parts of the tests, and ends with "N passed, N failed, N skipped". docs/tests.md describes the parts.
# usage: eng/test.sh [--prepare] [all | PART,PART...]     without an argument: the basic part, as `make test`
# --prepare: only installs and fetches what the parts need.
# KEELSON_TEST_SEED=n: the seed of the property tests. It is 1 without an argument, and otherwise new.
# KEELSON_STRICT_SKIPS=1: a skip that tests/expected-skips.txt does not list fails the run.
# KEELSON_ANALYZE=1: the build runs the analyzers, so that a later lint part has nothing to compile.
source "$(dirname "$0")/environment.sh"
source eng/prerequisites.sh
source eng/suites.sh
source eng/portable.sh
source eng/arm64.sh
source eng/kernel.sh

all_parts=(basic lint system long slow simulation portable wine native arm64 packages kernel)
store_suites=(Keelson.Store.Tests Keelson.StoreServer.Tests)

has_part() { [[ " ${parts[*]} " = *" $1 "* ]]; }

# $1: what a command checks, then the command. It counts as one test.
check() {
    if "${@:2}"; then
        passed=$((passed + 1))
    else
        report_broken "$1 failed"
    fi
}

provide_native_program() {
    if ! is_program_current || [ -e out/keelson/keelson.dll ]; then
        eng/build.sh
    fi
    [ ! -e out/keelson/keelson.dll ] || fail "out/keelson is no native program: \`make build\` says why"
}

# The tests would build the release too, but beside other tests, which would then miss their deadlines. If this fails,
# the tests that need the release say why.
provide_release() { eng/release.sh >/dev/null || true; }

part_basic() {
    local marked='cat == Long || cat == System || cat == Slow || cat == Native || cat == Simulation || cat == Packages'
    local suites
    mapfile -t suites < <(suites_with '\[(Test|TestCase|TestCaseSource)\b')
    run_suites "cat == Basic || !($marked || cat == Wine || cat == Kernel)" "${suites[@]}"
}

# The analyzers have run with the build.
part_lint() {
    check "the check of the formatting (make format mends it)" with_progress format_whitespace --verify-no-changes
    check "the check of the dashboard's page and the site's search" eng/page.sh
}

# $1: which tests, then the suites. Three suites of any kind would leave a third of two processors idle. Four of any
# kind would at times miss deadlines.
run_waiting_suites() {
    local -A suites_max=([waits]=2 [sleeps]=2 [computes]=1)
    run_suites "($1) && !(cat == Basic || cat == Slow || cat == Simulation || cat == Arm64)" "${@:2}"
}

# The store's crashes and repairs are tested for each change, because a fault there loses data.
part_system() {
    local suites of_store
    provide_release
    of_store=$(IFS='|' && echo "${store_suites[*]}")
    mapfile -t suites < <({ suites_with "$(category System)" && printf '%s\n' "${store_suites[@]}"; } | sort -u)
    run_waiting_suites "cat == System || (cat == Long && test =~ /^($of_store)/)" "${suites[@]}"
}

part_long() {
    local suites
    mapfile -t suites < <(suites_with "$(category Long)" | grep -vxF -f <(printf '%s\n' "${store_suites[@]}"))
    run_waiting_suites 'cat == Long && cat != System' "${suites[@]}"
}

# On the .NET runtime, these tests' clusters would spend most of their time limits on compiling.
part_slow() {
    local -x KEELSON_PROGRAM=$PWD/out/keelson/keelson
    # The upgrades of whole clusters run one after the other, and take about an hour.
    local suites suite_seconds_max=7200
    provide_native_program
    mapfile -t suites < <(suites_with "$(category Slow)")
    run_suites 'cat == Slow' "${suites[@]}"
}

part_simulation() {
    run_suites 'cat == Simulation' Keelson.Simulation
    say "trying new seeds"
    check "the simulation of new seeds" dotnet "$(output_folder Keelson.Simulation)/Keelson.Simulation.dll" 120
}

# All tests that start the program run again, with the one that users get. The slow part has used it already.
part_native() {
    local -x KEELSON_PROGRAM=$PWD/out/keelson/keelson
    local suites suite_seconds_max=4800
    provide_native_program
    provide_release
    mapfile -t suites < <(suites_with "$(category Native)|KEELSON_PROGRAM")
    run_suites '(cat == Native || cat == Basic || cat == Long || cat == System) && cat != Arm64 && cat != Slow' \
        "${suites[@]}"
}

part_packages() {
    check "make package" eng/package.sh
    check "make docs" eng/docs.sh
    run_suites 'cat == Packages' Keelson.Package.Tests
}

only_prepares=false
if [ "${1:-}" = --prepare ]; then
    only_prepares=true
    shift
fi
IFS=', ' read -r -a parts <<<"${1:-basic}"
[ "${parts[*]}" != all ] || parts=("${all_parts[@]}")
for part in "${parts[@]}"; do
    [[ " ${all_parts[*]} " = *" $part "* ]] || fail "there is no part $part. The parts are: ${all_parts[*]}"
done

trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
if "$only_prepares"; then
    provide_prerequisites
    exit 0
fi
rm -f .state/test/summary
if [ $# -gt 0 ] && [ -z "${KEELSON_TEST_SEED:-}" ]; then
    export KEELSON_TEST_SEED=$((RANDOM << 15 | RANDOM))
    say "property tests use KEELSON_TEST_SEED=$KEELSON_TEST_SEED"
fi
provide_prerequisites
tune_for_short_runs
if has_part lint || [ "${KEELSON_ANALYZE:-}" = 1 ]; then
    build_with_analyzers
else
    build_without_analyzers Store.sln
fi

for part in "${parts[@]}"; do
    logs=.state/test/$part
    rm -rf "$logs"
    mkdir -p "$logs"
    [ $# -eq 0 ] || say "part $part, after $SECONDS s"
    "part_$part"
done

verdict=0
report_totals || verdict=1
if [ $# -eq 0 ]; then
    echo "\`make test-all\` adds linters, long tests, real etcd and kubectl, containers, a browser and the native program"
fi
exit "$verdict"
