#!/usr/bin/env bash
# What a continuous backup costs, what it loses, and how long a restore takes (needs 4 GB of disk for each restored)
# ROUNDS=5 SECONDS=3 GB="1 10" ONLY=put|loss|restore
source "$(dirname "$0")/../lib.sh"

# $1: a class of tests that prints what it measures
measure() {
    KEELSON_PROGRAM=$(realpath "$program") dotnet test "$(output_folder Keelson.Cli.Tests)/Keelson.Cli.Tests.dll" \
        --logger "console;verbosity=detailed" -- "NUnit.Where=class =~ $1"
}

find_program
if [ "${only:-put}" = put ]; then
    # Without a key file, the backup is encrypted all the same, with an empty secret.
    servers=("keelson=$program store" "keelson-backup=$program store --continuous-backup-dir {folder}/backup")
    compare put
    finish
fi
[ "$only" = put ] || build_without_analyzers tests/Cli.Tests
if [ "${only:-loss}" = loss ]; then
    say "destroying three masters ten times"
    measure SiteLossTests
fi
if [ "${only:-restore}" = restore ]; then
    for size in ${GB:-1 10}; do
        say "writing and restoring $size GB"
        KEELSON_RESTORE_TEST_GB=$size measure LargeRestoreTests
    done
fi
