#!/usr/bin/env bash
# The quick gate: format, build, and the unit and architecture tests; those of the category Long are left to
# eng/test.sh. Style beyond whitespace is a build error already (EnforceCodeStyleInBuild).
source "$(dirname "$0")/environment.sh"

say "restore"
dotnet restore Store.sln -v q
say "format"
format_whitespace --verify-no-changes || fail "run: make format"
say "build"
dotnet_with_progress build Store.sln --no-restore -c "$configuration"
eng/test.sh --quick
