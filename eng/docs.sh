#!/usr/bin/env bash
# Writes the manual and the libraries' API reference into out/docs, as a site with search, with docfx.
source "$(dirname "$0")/environment.sh"

require_sdk
install_npm_packages eng/docs/search "the site's search"
dotnet tool restore >/dev/null
build_without_analyzers eng/package/packages.slnf
say "writing the site"
rm -rf out/docs artifacts/docs
with_progress dotnet docfx eng/docs/docfx.json --logLevel warning --warningsAsErrors
say "building and testing the search"
node eng/docs/search/build.js out/docs
node eng/docs/search/test.js out/docs
say "the site is in out/docs. To read it: dotnet docfx serve out/docs"
