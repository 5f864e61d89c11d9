#!/usr/bin/env bash
# Writes the API reference of the libraries that are packages into out/docs, with docfx.
source "$(dirname "$0")/environment.sh"

require_sdk
dotnet tool restore >/dev/null
build_without_analyzers eng/package/packages.slnf
say "writing the API reference"
rm -rf out/docs artifacts/docs
with_progress dotnet docfx eng/docs/docfx.json --logLevel warning --warningsAsErrors
say "the reference is in out/docs. To read it: dotnet docfx serve out/docs"
