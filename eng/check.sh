#!/usr/bin/env bash
# The quick gate: ten minutes from a fresh clone on two cores, less after a change. Style beyond whitespace is a build
# error already (EnforceCodeStyleInBuild).
source "$(dirname "$0")/environment.sh"

say "restore"
dotnet restore Store.sln -v q
say "format"
format_whitespace --verify-no-changes || fail "run: make format"
say "build"
dotnet_with_progress build Store.sln --no-restore -c "$configuration"
eng/test.sh --quick
