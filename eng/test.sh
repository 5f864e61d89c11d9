#!/usr/bin/env bash
# Runs the test projects of the solution, each in a host of its own, so that a crashed or hung one is seen and named.
# Three run at a time that wait for servers, disks and leases for much of their time. One more, which only computes,
# gets what they leave of the processors.
# usage: eng/test.sh [--quick]     --quick: unit and architecture tests except the category Long, no analyzers
# The last line is "N passed, N failed, N skipped", summed over all suites.
# KEELSON_STRICT_SKIPS=1: a skip that tests/expected-skips.txt does not list fails the run.
source "$(dirname "$0")/environment.sh"

quick=false
[ "${1:-}" = --quick ] && quick=true
# A suite that takes longer hangs; the limit is far above the slowest one, and CI still has time to tell of it.
suite_seconds_max=1800
# The same for one test: see tests/HangDetector.cs.
export KEELSON_HANG_SECONDS=${KEELSON_HANG_SECONDS:-600}
declare -A suites_max=([waits]=3 [computes]=1) suites_now=([waits]=0 [computes]=0)
logs=.state/test
# What failed without being a test: the format, a host that crashed, an unexpected skip.
broken=()
is_program_pending=false
build_seconds=0 program_seconds=0
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
rm -rf "$logs"
mkdir -p "$logs"
tune_for_short_runs

# Simulation, Fuzz, Chaos and Package take minutes or need real peers: not in the quick gate.
is_quick() {
    case "$1" in
        */Chaos.Tests/* | */Package.Tests/*) return 1 ;;
        *.Tests.csproj | *Keelson.Architecture.csproj | *Keelson.Compatibility.csproj) return 0 ;;
        *) return 1 ;;
    esac
}

# $1: a project. Most of Cli.Tests and Compatibility starts processes; these checks of the manual do not.
quick_filter() {
    case "$1" in
        */Cli.Tests/*) echo 'FullyQualifiedName~Tests.Manual.' ;;
        */Compatibility/*) echo 'FullyQualifiedName~PageCoverageTests' ;;
        *) echo 'TestCategory!=Long' ;;
    esac
}

# A test project without a test yet (a library that others use) prints no summary and owes none.
has_tests() {
    grep -q 'Microsoft.NET.Test.Sdk' "$1" &&
        grep -rqE --include='*.cs' '\[(Test|TestCase|TestCaseSource|Theory|Property|FsCheck\.NUnit\.Property)\b' "$(dirname "$1")"
}

# $1: a project. Suites that compute have no deadline on a real clock, so they can run at a low priority.
lane() {
    case "$1" in
        *Simulation.csproj | */Raft.Tests/* | */Network.Tests/* | */Kinds.Tests/* | */Cel.Tests/*) echo computes ;;
        *) echo waits ;;
    esac
}

# $1: a project. The architecture tests take seconds and come first. Those that wait longest come next, as soon as the
# program is there for them, and the short ones last, so that no long one is left to run alone at the end.
rank() {
    case "$1" in
        *Architecture.csproj) echo 0 ;;
        */Cli.Tests/* | *Compatibility.csproj | */NodeAgent.Tests/* | *Simulation.csproj) echo 1 ;;
        */Store.Tests/* | */ApiServer.Tests/* | */StoreServer.Tests/* | */Embedding.Tests/* | */Chaos.Tests/*) echo 2 ;;
        */Package.Tests/* | */Dashboard.Tests/*) echo 3 ;;
        *) echo 4 ;;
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

await_program() {
    is_program_pending=false
    has_succeeded "$logs/program.status" || fail "the program was not built: $(<"$logs/program.log")"
    tail -n 1 "$logs/program.log"
    program_seconds=$SECONDS
}

# $1: a project. Packing reads files that the program's build rewrites.
needs_program() { [[ $1 = */Package.Tests/* ]] || grep -rqF --include='*.cs' KEELSON_PROGRAM "$(dirname "$1")"; }

longest_first() {
    local project
    for project in "$@"; do
        echo "$(rank "$project") $project"
    done | sort -s -n -k 1,1 | cut -d ' ' -f 2
}

# $1: a project. Leaves the seconds that passed and those of the processors, with the programs that it waited for.
run_suite() {
    local name TIMEFORMAT='%0R %0U %0S' command=(timeout --kill-after=30 "$suite_seconds_max")
    name=$(basename "$1" .csproj)
    [ "$(lane "$1")" = waits ] || command+=(nice -n 5)
    command+=(dotnet test "$(output_folder "$name")/$name.dll")
    ! $quick || command+=(--filter "$(quick_filter "$1")")
    command+=(--logger "console;verbosity=normal" --logger "trx;LogFileName=$PWD/$logs/$name.trx")
    # timeout makes a process group of its own, which Ctrl+C does not reach.
    trap 'kill $(jobs -p) 2>/dev/null' TERM
    "${command[@]}" &
    { time wait $!; } 2>"$logs/$name.time"
}

# $1: a project. Suites that compute leave the processors to the program's build until nothing else runs beside it:
# its last minutes use only one.
can_start() {
    [ "${suites_now[$(lane "$1")]}" -lt "${suites_max[$(lane "$1")]}" ] || return 1
    $is_program_pending || return 0
    { [ "$(lane "$1")" = waits ] || [ "${suites_now[waits]}" -eq 0 ]; } && ! needs_program "$1"
}

# Starts the waiting suites that have room and all that they need.
start_suites() {
    local project left=()
    for project in "${waiting[@]}"; do
        if can_start "$project"; then
            run_beside "$(basename "$project" .csproj)" run_suite "$project"
            running+=("$project")
            ((++suites_now[$(lane "$project")]))
        else
            left+=("$project")
        fi
    done
    waiting=("${left[@]}")
}

# Says how those have ended that have; false if none has.
collect_suites() {
    local project name left=() before=$ended seconds user system
    for project in "${running[@]}"; do
        name=${project##*/} name=${name%.csproj}
        if [ ! -s "$logs/$name.status" ]; then
            left+=("$project")
            continue
        fi
        ended=$((ended + 1))
        ((suites_now[$(lane "$project")]--))
        read -r seconds user system <"$logs/$name.time"
        say "[$ended/${#projects[@]}] $name, $seconds s, $((user + system)) s of CPU"
        report_suite "$name" "$(<"$logs/$name.status")"
    done
    running=("${left[@]}")
    [ "$ended" -gt "$before" ]
}

has_program_ended() { $is_program_pending && [ -s "$logs/program.status" ]; }

# $@: logs of suites. Prints the failed tests with their messages, stacks and output.
failures_in() { awk 'FNR == 1 || /^  (Passed|Skipped) / { shown = 0 } /^  Failed / { shown = 1 } shown' "$@"; }

# $1: what failed without being a test. It is repeated at the end.
report_broken() {
    warn "$1"
    broken+=("$1")
}

# $1: the log of a suite that did not end. Readers of CI excerpts have only this line.
cause_of_abort() {
    local last
    grep -om 1 -E '\bhangs in .{1,400}' "$1" && return
    last=$(grep -E '^  (Passed|Failed) ' "$1" | tail -n 1 | cut -c 10-200) || true
    echo "its host crashed, or hung for $suite_seconds_max s, after ${last:-its start}"
}

# $1: its name, $2: its exit status. Adds to what is counted.
report_suite() {
    local log=$logs/$1.log numbers suite_failed suite_passed suite_skipped
    # Test Run Successful.
    # Total tests: 12
    #      Passed: 11
    #     Skipped: 1
    numbers=$(awk '/^Test Run (Successful|Failed)/ { ended = 1 } ended { count[$1] = $2 }
        END { if (ended) print count["Failed:"] + 0, count["Passed:"] + 0 }' "$log")
    if [ -z "$numbers" ]; then
        report_broken "$1 printed no summary (exit $2): $(cause_of_abort "$log"); see $log"
        tail -n 40 "$log" >&2
        return
    fi
    read -r suite_failed suite_passed <<<"$numbers"
    # That summary omits explicit and inconclusive tests.
    suite_skipped=$(grep -c '<UnitTestResult .* outcome="NotExecuted"' "$logs/$1.trx") || suite_skipped=0
    passed=$((passed + suite_passed)) failed=$((failed + suite_failed)) skipped=$((skipped + suite_skipped))
    echo "$suite_passed passed, $suite_failed failed, $suite_skipped skipped"
    if [ "$2" -ne 0 ]; then
        failures_in "$log" | head -n 200 || true
        # Failures are counted above; a bad exit without one is a crash after the summary.
        [ "$suite_failed" -gt 0 ] || report_broken "$1 exited with $2 although no test failed"
    fi
}

# Where the time goes: whoever adds a test sees what it costs.
report_slowest() {
    say "the slowest tests, in seconds"
    sed -nE 's/.*<UnitTestResult .*testName="([^"]*)".* duration="([0-9]+):([0-9]+):([0-9.]+)".*/\2 \3 \4 \1/p' \
        "$logs"/*.trx 2>/dev/null | awk '{ printf "%6.1f ", $1 * 3600 + $2 * 60 + $3; $1 = $2 = $3 = ""; print $0 }' |
        sort -rn | head -n 10 | cut -c 1-120 || true
}

report_skips() {
    say "skipped tests"
    if ! awk -f eng/skips.awk tests/expected-skips.txt "$logs"/*.trx; then
        warn "unexpected skips fail CI: provide what the tests need, or list the reason in tests/expected-skips.txt"
        [ "${KEELSON_STRICT_SKIPS:-}" != 1 ] || broken+=("a test was skipped for an UNEXPECTED reason")
    fi
}

# Only the suites that will run, and what they reference, are built.
write_solution_filter() {
    local list
    printf -v list '"%s",' "${projects[@]}"
    printf '{"solution":{"path":"../../Store.sln","projects":[%s]}}\n' "${list%,}"
}

# Readers, and CI excerpts, see only the end of a long run. A message that is a log has the reason in its last lines.
repeat_failures() {
    say "failed tests (full logs in $logs)"
    failures_in "$logs"/*.log | awk '
        function show(line) {
            for (line = 1; line <= count; line++) if (line <= 3 || line > count - 8) print lines[line]
            count = reading = 0
        }
        /^  (Failed |Stack Trace:)/ { show(); reading = /^  Failed / }
        reading && NF && !/^  Error Message:/ { lines[++count] = $0 }
        END { show() }' | cut -c 1-400 | head -n 24 || true
}

projects=()
for project in $(solution_projects); do
    if has_tests "$project" && { ! $quick || is_quick "$project"; }; then
        projects+=("$project")
    fi
done

if $quick; then
    write_solution_filter >"$logs/quick.slnf"
    build_without_analyzers "$logs/quick.slnf"
else
    say "downloading etcd, kubectl and client libraries in the background"
    run_beside peers eng/peers.sh
    run_beside format format_whitespace --verify-no-changes
    run_beside page eng/page.sh
    build_with_analyzers
    build_seconds=$SECONDS
    has_succeeded "$logs/page.status" || fail "the dashboard's page has findings: $(<"$logs/page.log")"
    # What users get is what real clients are to meet. Compiling it takes minutes.
    say "building the native executable in the background"
    run_beside program eng/build.sh
    is_program_pending=true
    export KEELSON_PROGRAM=$PWD/out/keelson/keelson
    has_succeeded "$logs/peers.status" || fail "the download failed: $(<"$logs/peers.log")"
    cat "$logs/peers.log"
    # CI installs packages beside the build.
    if [ -n "${KEELSON_INSTALLING:-}" ]; then
        has_succeeded "$KEELSON_INSTALLING" || fail "packages were not installed"
    fi
fi

passed=0 failed=0 skipped=0 ended=0
running=()
mapfile -t waiting < <(longest_first "${projects[@]}")
while [ "$ended" -lt "${#projects[@]}" ]; do
    start_suites
    until collect_suites || has_program_ended; do
        sleep 0.5
    done
    ! has_program_ended || await_program
done

if ! $quick && ! has_succeeded "$logs/format.status"; then
    cat "$logs/format.log" >&2
    report_broken "some files are not formatted: run make format"
fi

report_slowest
$quick || say "built after $build_seconds s, the program after $program_seconds s, everything after $SECONDS s"
[ "$skipped" -eq 0 ] || report_skips
[ "$failed" -eq 0 ] || repeat_failures
for reason in "${broken[@]}"; do
    warn "$reason"
done
failed=$((failed + ${#broken[@]}))
verdict=0
[ "$failed" -eq 0 ] || verdict=1
[ $((passed + failed)) -gt 0 ] || { warn "no test was executed"; verdict=1; }
echo "$passed passed, $failed failed, $skipped skipped" | tee "$logs/summary"
exit "$verdict"
