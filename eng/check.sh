#!/usr/bin/env bash
# The quick gate: format, build, and the unit and architecture tests; those of the category Long are left to
# eng/test.sh. Style beyond whitespace is a build error already (EnforceCodeStyleInBuild).
source "$(dirname "$0")/environment.sh"

say "format of what is not committed"
mapfile -t changed < <({ git diff --name-only --diff-filter=d HEAD; git ls-files --others --exclude-standard; } |
    grep '\.cs$')
if [ "${#changed[@]}" -gt 0 ]; then
    format_whitespace --verify-no-changes --include "${changed[@]}" || fail "run: make format"
fi
say "build"
dotnet_with_progress build Store.sln -c "$configuration"
eng/test.sh --quick
