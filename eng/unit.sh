#!/usr/bin/env bash
# Builds one test suite without analyzers and runs it.
# usage: eng/unit.sh SUITE [FILTER]     FILTER: part of the tests' full names, or an expression of `dotnet test --filter`
source "$(dirname "$0")/environment.sh"

suites=$(grep -l Microsoft.NET.Test.Sdk tests/*/*.csproj | cut -d / -f 2)
suite=$(grep -ixF -e "${1:-}" -e "${1:-}.Tests" <<<"$suites") ||
    fail "usage: make unit SUITE=name [ONLY=word]. The suites are:"$'\n'"$(fmt -w 100 <<<"${suites//.Tests/}")"

build_without_analyzers "tests/$suite"
tune_for_short_runs
exec dotnet test "$(output_folder "Keelson.$suite")/Keelson.$suite.dll" ${2:+--filter "$2"} \
    -- RunConfiguration.TreatNoTestsAsError=true
