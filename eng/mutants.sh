#!/usr/bin/env bash
# Breaks one rule of src/Raft at a time and shows that a test notices. usage: eng/mutants.sh [word of a name]
source "$(dirname "$0")/environment.sh"

# The tests need a fraction of this; who breaks a rule and hangs has been noticed.
test_seconds_max=${TEST_SECONDS_MAX:-120}
folder=$PWD/out/mutants
tests=$folder/tests/bin/Keelson.Raft.Tests/release
unchecked=(-c Release -v q -p:RunAnalyzers=false -p:EnforceCodeStyleInBuild=false -p:TreatWarningsAsErrors=false)

say "build the tests once"
rm -rf "$folder"
mkdir -p "$folder/tree/src" "$folder/tree/eng"
dotnet build tests/Raft.Tests --artifacts-path "$folder/tests" "${unchecked[@]}"
cp -r Directory.*.props global.json .editorconfig "$folder/tree/"
cp eng/BannedSymbols.txt "$folder/tree/eng/"
cp -r src/Base src/Raft "$folder/tree/src/"

# Of a mutant only its assembly is built, and put beside the tests.
build_raft() {
    dotnet build "$folder/tree/src/Raft" --artifacts-path "$folder/raft" "${unchecked[@]}" "$@" &&
        cp "$folder/raft/bin/Keelson.Raft/release/Keelson.Raft.dll" "$tests/"
}

# Prints what the tests say, "hangs" when they do not end. timeout ends their whole process group.
run_tests() {
    timeout --kill-after=5 "$test_seconds_max" dotnet test "$tests/Keelson.Raft.Tests.dll" --filter "$1" 2>&1 ||
        { [ $? -lt 124 ] || echo hangs; }
}

# What chance needs long to find comes last, and only for who is still unnoticed.
run_suite() {
    result=$(run_tests 'FullyQualifiedName!~RandomClusterTests')
    ! grep -q '^Passed!' <<<"$result" || result=$(run_tests 'FullyQualifiedName~RandomClusterTests')
}

# Tests that fail anyway would notice everything.
build_raft
run_suite
grep -q '^Passed!' <<<"$result" || fail "the tests do not pass before anything is broken: $(tail -20 <<<"$result")"

survivors=0 killed=0
while IFS= read -r line; do
    case "$line" in '#'*|'') continue ;; esac
    IFS=$'\t' read -r name file from to < <(perl -pe 's/(?<!\\)\|/\t/g; s/\\\|/|/g' <<<"$line")
    [[ -z "${1:-}" || "$name" =~ $1 ]] || continue
    [ -z "${broken:-}" ] || cp "src/Raft/$broken" "$folder/tree/src/Raft/$broken"
    broken=$file
    FROM="$from" TO="$to" perl -0pi -e '
        BEGIN { $from = $ENV{FROM}; $to = $ENV{TO}; } $n = s/\Q$from\E/$to/; END { exit($n ? 0 : 1) }' \
        "$folder/tree/src/Raft/$file" || fail "mutants.txt: '$name': the text is not in src/Raft/$file any more"
    build_raft --no-restore --no-dependencies >"$folder/build.log" ||
        fail "'$name' does not build: $(tail -20 "$folder/build.log")"
    run_suite
    if grep -q '^Passed!' <<<"$result"; then
        say "SURVIVES: $name"
        survivors=$((survivors + 1))
        continue
    fi
    noticed=$(sed -nE 's/^  Failed ([A-Za-z0-9_]+).*/\1/p' <<<"$result" | sort -u)
    ! grep -q '^hangs$' <<<"$result" || noticed="${noticed:+$noticed$'\n'}a hang"
    [ -n "$noticed" ] || fail "'$name': the tests did not run: $(tail -20 <<<"$result")"
    say "$name: noticed by $(wc -l <<<"$noticed") ($(head -3 <<<"$noticed" | paste -sd' '))"
    killed=$((killed + 1))
done <tests/Raft.Tests/mutants.txt
say "$killed mutants noticed, $survivors survive"
[ "$survivors" -eq 0 ]
