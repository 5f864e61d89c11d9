# Sourced by eng/test.sh. Runs suites, each in a host of its own, so that a crashed or hung one is seen and named, and
# counts their results. Most suites wait for servers, disks and leases for much of their time, so several run at once.
# One more, which only computes, gets what they leave of the processors.

# A suite that takes longer hangs; the limit is far above the slowest one, and CI still has time to tell of it.
suite_seconds_max=2400
# The same for one test: see tests/HangDetector.cs.
export KEELSON_HANG_SECONDS=${KEELSON_HANG_SECONDS:-600}
# How many suites of each lane run at once. A part may have other numbers.
declare -A suites_max=([waits]=3 [sleeps]=0 [computes]=1) suites_now=([waits]=0 [sleeps]=0 [computes]=0)
# Further settings of the test adapter, which a part may have for its suites.
suite_settings=()
passed=0 failed=0 skipped=0
# What failed without being a test: a linter, a host that crashed, an unexpected skip.
broken=()
# The logs and results of the suites that have run, without their extensions.
results=()

# $1: an extended regular expression. Prints the suites that have it in their sources.
suites_with() {
    local project
    for project in tests/*/*.csproj samples/*/*.csproj; do
        if grep -q Microsoft.NET.Test.Sdk "$project" && grep -rqE --include='*.cs' "$1" "${project%/*}"; then
            basename "$project" .csproj
        fi
    done
}

# $1: categories, with | between them. Prints the expression that finds them as an attribute, or in a test case.
category() { echo "Category(\(| = )\"($1)\""; }

# $1: a suite. Suites that compute have no deadline on a real clock, so they can run at a low priority. Those that
# sleep use a third of a processor or less in their long tests, which wait for elections, containers and the browser.
lane() {
    case ${1#Keelson.} in
        Simulation | Raft.Tests | Network.Tests | Kinds.Tests | Cel.Tests) echo computes ;;
        NodeAgent.Tests | StoreServer.Tests | Cli.Tests | Dashboard.Tests | Testing.Tests)
            if [ "${suites_max[sleeps]}" -gt 0 ]; then echo sleeps; else echo waits; fi
            ;;
        *) echo waits ;;
    esac
}

# $1: a suite. The longest start first, so that none of them is left to run alone at the end.
rank() {
    case ${1#Keelson.} in
        Cli.Tests | Compatibility | Embedding.Tests | NodeAgent.Tests | StoreServer.Tests | Simulation) echo 1 ;;
        Store.Tests | ApiServer.Tests | Chaos.Tests | Hosting.Tests) echo 2 ;;
        Package.Tests | Dashboard.Tests | Testing.Tests | Architecture) echo 3 ;;
        *) echo 4 ;;
    esac
}

longest_first() {
    local suite
    for suite in "$@"; do
        echo "$(rank "$suite") $suite"
    done | sort -s -n -k 1,1 | cut -d ' ' -f 2
}

# $1: a name, then a command. Bash forgets how a process ended when another one gets its number, and here the numbers
# start again every few minutes: the status is left in a file.
run_beside() {
    local job=$logs/$1
    shift
    (
        status=0
        "$@" >"$job.log" 2>&1 </dev/null || status=$?
        # On a full disk, the run would wait for this file for ever.
        echo "$status" >"$job.status" || kill $$
    ) &
}

# $1: a suite. Leaves the seconds that passed and those of the processors, with the programs that it waited for.
run_suite() {
    local TIMEFORMAT='%0R %0U %0S' command=(timeout --kill-after=30 "$suite_seconds_max")
    [ "$(lane "$1")" != computes ] || command+=(nice -n 5)
    command+=(dotnet test "$(output_folder "$1")/$1.dll" --results-directory "$logs")
    command+=(--logger "console;verbosity=normal" --logger "trx;LogFileName=$1.trx" -- "NUnit.Where=$selection")
    command+=("${suite_settings[@]}")
    # timeout makes a process group of its own, which Ctrl+C does not reach.
    trap 'kill $(jobs -p) 2>/dev/null' TERM HUP
    "${command[@]}" &
    { time wait $!; } 2>"$logs/$1.time"
}

# Starts the waiting suites that have room.
start_suites() {
    local suite lane left=()
    for suite in "${waiting[@]}"; do
        lane=$(lane "$suite")
        if [ "${suites_now[$lane]}" -lt "${suites_max[$lane]}" ]; then
            run_beside "$suite" run_suite "$suite"
            running+=("$suite")
            suites_now[$lane]=$((${suites_now[$lane]} + 1))
        else
            left+=("$suite")
        fi
    done
    waiting=("${left[@]}")
}

# Reports the suites that have ended; false if none has.
collect_suites() {
    local suite lane left=() before=$ended
    for suite in "${running[@]}"; do
        if [ ! -s "$logs/$suite.status" ]; then
            left+=("$suite")
            continue
        fi
        lane=$(lane "$suite")
        ended=$((ended + 1))
        suites_now[$lane]=$((${suites_now[$lane]} - 1))
        report_suite "$suite" "$(<"$logs/$suite.status")"
    done
    running=("${left[@]}")
    [ "$ended" -gt "$before" ]
}

tell_running() {
    local suite text=''
    for suite in "${running[@]}"; do
        text+="${text:+, }${suite#Keelson.} ($(grep -c '^  Passed ' "$logs/$suite.log" || true) passed)"
    done
    printf '%5d s  running %s\n' "$SECONDS" "$text"
}

# $1: which tests, in NUnit's selection language; then the suites. Their logs go into the folder $logs.
run_suites() {
    local selection=$1 total=$(($# - 1)) ended=0 told waiting running=()
    mapfile -t waiting < <(longest_first "${@:2}")
    say "running the tests; logs are in $logs"
    while [ "$ended" -lt "$total" ]; do
        start_suites
        told=$SECONDS
        until collect_suites; do
            if [ $((SECONDS - told)) -ge 30 ]; then
                tell_running
                told=$SECONDS
            fi
            sleep 0.5
        done
    done
    list_slowest >"$logs/slowest.txt"
}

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
    grep -om 1 -E '\bhangs in .{1,400}|^No test (is available|matches)' "$1" && return
    last=$(grep -E '^  (Passed|Failed) ' "$1" | tail -n 1 | cut -c 10-200) || true
    echo "its host crashed, or hung for $suite_seconds_max s, after ${last:-its start}"
}

# $1: its name, $2: its exit status. Adds to what is counted.
report_suite() {
    local log=$logs/$1.log numbers suite_failed suite_passed suite_skipped seconds user system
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
    results+=("$logs/$1")
    read -r seconds user system <"$logs/$1.time"
    printf '%5d s  [%d/%d] %s: %d of %d passed in %d s (%d s of CPU)\n' "$SECONDS" "$ended" "$total" "${1#Keelson.}" \
        "$suite_passed" $((suite_passed + suite_failed)) "$seconds" $((user + system))
    if [ "$2" -ne 0 ]; then
        failures_in "$log" | head -n 200 || true
        # Failures are counted above; a bad exit without one is a crash after the summary.
        [ "$suite_failed" -gt 0 ] || report_broken "$1 exited with $2 although no test failed"
    fi
}

# Whoever adds a test can see what it costs, in seconds.
list_slowest() {
    sed -nE 's/.*<UnitTestResult .*testName="([^"]*)".* duration="([0-9]+):([0-9]+):([0-9.]+)".*/\2 \3 \4 \1/p' \
        "$logs"/*.trx 2>/dev/null | awk '{ printf "%6.1f ", $1 * 3600 + $2 * 60 + $3; $1 = $2 = $3 = ""; print $0 }' |
        sort -rn | head -n 50 | cut -c 1-120 || true
}

# Readers, and CI excerpts, see only the end of a long run. A message that is a log has the reason in its last lines.
repeat_failures() {
    say "failed tests (full logs in .state/test)"
    failures_in "${results[@]/%/.log}" | awk '
        function show(line) {
            for (line = 1; line <= count; line++) if (line <= 3 || line > count - 8) print lines[line]
            count = reading = 0
        }
        /^  (Failed |Stack Trace:)/ { show(); reading = /^  Failed / }
        reading && NF && !/^  Error Message:/ { lines[++count] = $0 }
        END { show() }' | cut -c 1-400 | head -n 24 || true
}

# Ends with the line of counts; false if anything failed.
report_totals() {
    local reason
    if [ "$skipped" -gt 0 ] &&
        ! awk -v strict="${KEELSON_STRICT_SKIPS:-}" -f eng/skips.awk tests/expected-skips.txt "${results[@]/%/.trx}"; then
        broken+=("provide what the UNEXPECTED skips need, or list their reason in tests/expected-skips.txt")
    fi
    [ "$failed" -eq 0 ] || repeat_failures
    for reason in "${broken[@]}"; do
        warn "$reason"
    done
    failed=$((failed + ${#broken[@]}))
    echo "$passed passed, $failed failed, $skipped skipped" | tee .state/test/summary
    [ "$failed" -eq 0 ]
}
