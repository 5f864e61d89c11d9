#!/usr/bin/env bash
# Builds a release from this repository's history, as one file for the .NET runtime, and prints the path of that file.
# The file stays in .state/releases, so each release is built once. The manual's list of releases names the commits.
# usage: eng/release.sh [VERSION]     without an argument: the latest release
# If the checkout has no history, it prints only the reason and exits with 3.
source "$(dirname "$0")/environment.sh"

list=docs/operations/upgrading.md
version=${1:-}
commit=$(sed -nE "/^## Releases/,\$ s/^\| ${version:-[0-9.]+} \| \`([0-9a-f]+)\` \|\$/\1/p" "$list" | sed -n 1p)
[ -n "$commit" ] || fail "expected ${version:-a release} in the list of releases in $list, found none"
folder=$PWD/.state/releases/$commit

# CI runs this script as root in the checkout of another user, which git otherwise refuses to read.
read_history() { git -c safe.directory="$(pwd -P)" "$@"; }

# $1: the reason, as tests/expected-skips.txt has it.
give_up() {
    echo "$1"
    exit 3
}

require_commit() {
    [ -e .git ] || give_up "these sources are no clone"
    command -v git >/dev/null || fail "building a release from the history needs git: apt-get install git"
    if read_history cat-file -e "$commit^{commit}" 2>/dev/null; then
        return
    fi
    if [ "$(read_history rev-parse --is-shallow-repository)" = true ]; then
        give_up "this shallow clone lacks the release's commit: run git fetch --unshallow"
    fi
    fail "expected the commit $commit, which $list names, in this repository's history, but git does not find it"
}

build() {
    say "building the release with the commit $commit"
    # Outside the checkout, whose settings and linters are not meant for these sources.
    sources=$(mktemp -d)
    trap 'rm -rf "$sources"' EXIT
    read_history archive "$commit" src eng .editorconfig 'Directory.*' | tar -x -C "$sources"
    tune_for_short_runs
    # A later SDK may have new warnings, and the sources of a release cannot be corrected. Its runtime may be gone.
    dotnet_with_progress build "$sources/src/Cli" -c "$configuration" -p:RunAnalyzers=false \
        -p:TreatWarningsAsErrors=false -p:GenerateDocumentationFile=false -p:RollForward=Major \
        -p:SourceRevisionId="$(read_history rev-parse "$commit")"
    eng/one-file.sh "$sources/$(output_folder Keelson.Cli)" "$sources/one-file"
    # Only a complete file gets the name that later runs trust.
    mv "$sources/one-file/keelson" "$folder/unfinished"
    mv "$folder/unfinished" "$folder/keelson"
}

if [ ! -x "$folder/keelson" ]; then
    require_commit
    require_sdk
    mkdir -p "$folder"
    # Several tests may ask at once. A compiler server that the build starts must not inherit the lock.
    exec 8<"$folder"
    flock 8
    [ -x "$folder/keelson" ] || build >&2 8<&-
fi
echo "$folder/keelson"
