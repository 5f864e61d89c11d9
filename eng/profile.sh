#!/usr/bin/env bash
# Profiles `keelson up` with perf during one run of bench/cases/scale.sh, whose variables and flags it takes.
# PHASE=join, idle, start, steady or list in the environment: what is recorded
# SERVER=PATH in the environment: a native executable with symbols, instead of a new build
source "$(dirname "$0")/environment.sh"

folder=out/profile

# The usual build, except that it is not stripped. MSBuild would not link again for that alone, now or the next time.
build_with_symbols() (
    forget_link() { rm -f artifacts/bin/Keelson.{Cli,StoreProgram}/*/native/keelson{,-store}; }
    trap forget_link EXIT
    forget_link
    StripSymbols=false PLATFORM='' eng/build.sh
    # A copy, because perf reads the symbols for each report, also after later builds.
    cp --remove-destination out/keelson/keelson "$folder/keelson"
)

report() {
    perf report --input "$folder/perf.data" --stdio --quiet --call-graph none --percent-limit 0.1 "$@" |
        sed 's/[ -]*$//'
}

command -v perf >/dev/null || fail "perf is not installed; Debian has it in linux-perf"
[[ ${NODES:-}${MODE:-} != *[,\ ]* ]] || fail "a profile is of one run: name one node count and one mode"
mkdir -p "$folder"
[ -n "${SERVER:-}" ] || build_with_symbols
export SERVER=${SERVER:-$folder/keelson} NODES=${NODES:-1000} REST=0 RESULTS=$folder KUBERNETES=''
grep -q Keelson_ <(nm "$SERVER" 2>/dev/null) || warn "$SERVER has no symbols, so its functions will show as addresses"

rm -f "$folder"/{perf.data,self.txt,total.txt}
bench/cases/scale.sh --perf "$folder/perf.data" --perf-phase "${PHASE:-start}" "$@"
report --no-children --sort dso,symbol >"$folder/self.txt"
report --children --sort symbol >"$folder/total.txt"
head -n 25 "$folder/self.txt" | cut -c 1-160
say "$folder has self.txt, total.txt (with callees) and perf.data (for perf report)"
