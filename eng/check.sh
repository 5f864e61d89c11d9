#!/usr/bin/env bash
# The quick check: formatting of uncommitted files, then the tests of `make test`.
source "$(dirname "$0")/environment.sh"

say "checking the formatting of uncommitted files"
mapfile -t changed < <({ git diff --name-only --diff-filter=d HEAD; git ls-files --others --exclude-standard; } |
    grep '\.cs$')
if [ "${#changed[@]}" -gt 0 ]; then
    format_whitespace --verify-no-changes --include "${changed[@]}" || fail "run: make format"
fi
exec eng/test.sh
