#!/usr/bin/env bash
# Compiles the libraries of Keelson.Store ahead of time for one platform, as its package has them: a program that opens
# a store then waits for the runtime's compiler only for its own code. usage: eng/ready-to-run.sh FOLDER
source "$(dirname "$0")/environment.sh"

rid=$(runtime_identifier)
mkdir -p "$1"
# With the runtime's code that the store uses: its collections of our types, and small methods in place of calls. The
# runtime checks that this code is still its own, and compiles what an update has changed (crossgen2 --help).
runtime_code='--opt-cross-module:*%3B--non-local-generics-module:*'
if [ "$rid" = linux-x64 ]; then
    # Some of our methods would otherwise wait for the compiler after all, since what they count bits with depends on
    # the processor. One without these instructions (before 2013) compiles all at run time.
    runtime_code+='%3B--instruction-set:x86-64-v3'
fi
# Own artifacts and lock files, since a build for one platform restores more.
dotnet_with_progress publish src/Store -c "$configuration" -r "$rid" --self-contained false \
    --artifacts-path out/artifacts/ready -p:KeelsonLockFolder=out/artifacts/ready/locks -p:RunAnalyzers=false \
    -p:PublishReadyToRun=true -p:ContinuousIntegrationBuild=true \
    -p:PublishReadyToRunCrossgen2ExtraArgs="$runtime_code" -o "out/artifacts/ready/$rid"
cp "out/artifacts/ready/$rid"/Keelson.{Store,Base}.dll "$1/"
