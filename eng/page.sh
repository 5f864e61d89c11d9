#!/usr/bin/env bash
# Checks the dashboard's page: its types, its lint and format rules, and that its copy of Preact is the pinned release.
# The scripts of the manual's site get the same checks.
# usage: eng/page.sh [--write | --install]     --write: formats the page, and copies Preact; --install: only the tools
source "$(dirname "$0")/environment.sh"

page=src/Dashboard/Page
tools=$PWD/eng/page/node_modules

install_npm_packages eng/page "checking the dashboard's page"
[ "${1:-}" != --install ] || exit 0

# The map of the sources is not shipped.
preact() { grep -v '^//# sourceMappingURL' "$tools/preact/dist/preact.mjs"; }

if [ "${1:-}" = --write ]; then
    preact >"$page/vendor/preact.js"
    cp "$tools/preact/LICENSE" "$page/vendor/preact-license.txt"
fi
preact | cmp -s - "$page/vendor/preact.js" || fail "$page/vendor/preact.js is not the pinned release: run make format"
(cd "$page" && "$tools/.bin/biome" check --error-on-warnings "$@")
"$tools/.bin/tsc" --project eng/page

install_npm_packages eng/docs/search "checking the site's search"
(cd eng/docs && "$tools/.bin/biome" check --error-on-warnings "$@")
"$tools/.bin/tsc" --project eng/docs/search
