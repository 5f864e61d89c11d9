#!/usr/bin/env bash
# Checks the formatting, and builds all projects with analyzers, whose warnings are errors.
source "$(dirname "$0")/environment.sh"

say "checking the formatting"
format_whitespace --verify-no-changes || fail "run: make format"
eng/page.sh
build_with_analyzers
say "no findings"
