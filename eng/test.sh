#!/usr/bin/env bash
# Runs the test projects of the solution, each in a host of its own, so that a crashed or hung one is seen and named.
# Three run at a time: each waits for servers, disks and leases for much of its time, and two cores are busy then.
# usage: eng/test.sh [--quick]     --quick: unit and architecture tests only, on what is already built
# The last line is "N passed, N failed, N skipped", summed over all suites.
source "$(dirname "$0")/environment.sh"

quick=false
[ "${1:-}" = --quick ] && quick=true
# A suite that takes longer hangs; the limit is far above the slowest one, and CI still has time to tell of it.
suite_seconds_max=1800
suites_at_once=3
logs=.state/test
# What failed without being a test: the format, a host that crashed.
broken=0
is_program_pending=false
build_seconds=0 program_seconds=0
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
rm -rf "$logs"
mkdir -p "$logs"
# Everything here lives for seconds or minutes, and much of that goes into compiling: code is not measured before it is
# compiled for good, which happens after 1,024 calls (in hexadecimal) instead of 30. Nor is its memory mapped a second
# time, which protects from attackers (W^X).
export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=400

# Simulation, Compatibility and Fuzz take minutes or need real peers: not part of the quick gate.
is_quick() {
    case "$1" in
        *.Tests.csproj | *Keelson.Architecture.csproj) return 0 ;;
        *) return 1 ;;
    esac
}

# A test project without a test yet (a library that others use) prints no summary and owes none.
has_tests() {
    grep -q 'Microsoft.NET.Test.Sdk' "$1" &&
        grep -rqE --include='*.cs' '\[(Test|TestCase|TestCaseSource|Theory|Property|FsCheck\.NUnit\.Property)\b' "$(dirname "$1")"
}

# $1: a project. The rules of the house take seconds and come first, then what is long and needs no program, since that
# is being linked. The short ones come last, so that no long one is left to run alone at the end.
rank() {
    case "$1" in
        *Architecture.csproj) echo 0 ;;
        *Simulation.csproj | */Store.Tests/*) echo 1 ;;
        */ApiServer.Tests/* | */StoreServer.Tests/* | */Embedding.Tests/*) echo 2 ;;
        *Compatibility.csproj) echo 3 ;;
        */NodeAgent.Tests/* | */Package.Tests/* | */Cli.Tests/* | */Chaos.Tests/*) echo 4 ;;
        *) echo 5 ;;
    esac
}

# $1: a name, then a command. Bash forgets how a process ended when another one gets its number, and here the numbers
# start again every few minutes: the status is left in a file.
run_beside() {
    local job=$logs/$1
    shift
    (
        status=0
        "$@" >"$job.log" 2>&1 </dev/null || status=$?
        echo "$status" >"$job.status"
    ) &
}

# $1: the file for the status of a job. Waits for its end; false if it failed.
has_succeeded() {
    until [ -s "$1" ]; do
        sleep 0.2
    done
    [ "$(<"$1")" = 0 ]
}

# Waits for what the tests of the whole program need.
await_program() {
    $is_program_pending || return 0
    is_program_pending=false
    has_succeeded "$logs/program.status" || fail "the program was not built: $(<"$logs/program.log")"
    tail -n 1 "$logs/program.log"
    has_succeeded "$logs/peers.status" || fail "no real peers: $(<"$logs/peers.log")"
    cat "$logs/peers.log"
    # CI installs packages meanwhile.
    if [ -n "${KEELSON_INSTALLING:-}" ]; then
        has_succeeded "$KEELSON_INSTALLING" || fail "packages were not installed"
    fi
    program_seconds=$SECONDS
}

needs_program() { grep -rqF --include='*.cs' KEELSON_PROGRAM "$(dirname "$1")"; }

longest_first() {
    local project
    for project in "$@"; do
        echo "$(rank "$project") $project"
    done | sort -s -n -k 1,1 | cut -d ' ' -f 2
}

start_suite() {
    local name
    name=$(basename "$1" .csproj)
    timeout --kill-after=30 "$suite_seconds_max" dotnet test "artifacts/bin/$name/${configuration,,}/$name.dll" \
        --logger "console;verbosity=normal" --logger "trx;LogFileName=$PWD/$logs/$name.trx" \
        >"$logs/$name.log" 2>&1 </dev/null &
    running[$!]=$name
    started[$!]=$SECONDS
}

# Waits for one of those that run and says how it ended.
await_suite() {
    local suite status=0
    wait -n -p suite "${!running[@]}" || status=$?
    ended=$((ended + 1))
    say "[$ended/${#projects[@]}] ${running[$suite]}, $((SECONDS - started[suite])) s"
    report_suite "${running[$suite]}" "$status"
    unset "running[$suite]"
}

# $1: its name, $2: its exit status. Adds to what is counted.
report_suite() {
    local log=$logs/$1.log numbers suite_failed suite_passed suite_skipped
    # Test Run Successful.
    # Total tests: 12
    #      Passed: 11
    #     Skipped: 1
    numbers=$(awk '/^Test Run (Successful|Failed)/ { ended = 1 } ended { count[$1] = $2 }
        END { if (ended) print count["Failed:"] + 0, count["Passed:"] + 0, count["Skipped:"] + 0 }' "$log")
    if [ -z "$numbers" ]; then
        warn "$1 printed no summary (exit $2): its host crashed or hung after these lines of $log:"
        tail -n 40 "$log" >&2
        broken=$((broken + 1))
        return
    fi
    read -r suite_failed suite_passed suite_skipped <<<"$numbers"
    passed=$((passed + suite_passed)) failed=$((failed + suite_failed)) skipped=$((skipped + suite_skipped))
    echo "$suite_passed passed, $suite_failed failed, $suite_skipped skipped"
    if [ "$2" -ne 0 ]; then
        awk '/^  (Passed|Skipped) / { shown = 0 } /^  Failed / { shown = 1 } shown' "$log" | head -n 200 || true
        # Failures are counted above; a bad exit without one is a crash after the summary.
        [ "$suite_failed" -gt 0 ] || { warn "$1 exited with $2 although no test failed"; broken=$((broken + 1)); }
    fi
}

# Where the time goes: whoever adds a test sees what it costs.
report_slowest() {
    say "the slowest tests, in seconds"
    sed -nE 's/.*<UnitTestResult .*testName="([^"]*)".* duration="([0-9]+):([0-9]+):([0-9.]+)".*/\2 \3 \4 \1/p' \
        "$logs"/*.trx 2>/dev/null | awk '{ printf "%6.1f ", $1 * 3600 + $2 * 60 + $3; $1 = $2 = $3 = ""; print $0 }' |
        sort -rn | head -n 10 | cut -c 1-120 || true
}

if ! $quick; then
    say "real peers, beside the builds"
    run_beside peers eng/peers.sh
    run_beside format format_whitespace --verify-no-changes
    say "build"
    dotnet_with_progress build Store.sln -c "$configuration"
    build_seconds=$SECONDS
    # What users get is what real clients are to meet. Linking takes two minutes and seldom both processors.
    say "the program, beside the first suites"
    run_beside program eng/build.sh --built
    is_program_pending=true
    export KEELSON_PROGRAM=$PWD/out/keelson/keelson
fi

projects=()
for project in $(solution_projects); do
    if has_tests "$project" && { ! $quick || is_quick "$project"; }; then
        projects+=("$project")
    fi
done

passed=0 failed=0 skipped=0 ended=0
# By process id: names, and when they began.
running=() started=()
for project in $(longest_first "${projects[@]}"); do
    [ "${#running[@]}" -lt "$suites_at_once" ] || await_suite
    if needs_program "$project"; then
        await_program
    fi
    start_suite "$project"
done
while [ "${#running[@]}" -gt 0 ]; do
    await_suite
done

if ! $quick && ! has_succeeded "$logs/format.status"; then
    cat "$logs/format.log" >&2
    warn "the format is not the house's: run make format"
    broken=$((broken + 1))
fi

report_slowest
$quick || say "built after $build_seconds s, the program after $program_seconds s, everything after $SECONDS s"
failed=$((failed + broken))
verdict=0
[ "$failed" -eq 0 ] || verdict=1
[ $((passed + failed)) -gt 0 ] || { warn "no test was executed"; verdict=1; }
echo "$passed passed, $failed failed, $skipped skipped" | tee "$logs/summary"
exit "$verdict"
