#!/usr/bin/env bash
# Bundles a build of the program for the .NET runtime into one file, which `keelson upgrade` can install like the native
# program. It compiles nothing, and takes seconds.
# usage: eng/one-file.sh BUILD FOLDER     both are absolute paths of folders; the result is FOLDER/keelson
source "$(dirname "$0")/environment.sh"

dotnet msbuild eng/one-file.proj -nologo -v:q -t:Bundle -p:BuildFolder="$1" -p:BundleFolder="$2" \
    -p:BundlePlatform="$(PLATFORM='' runtime_identifier)"
