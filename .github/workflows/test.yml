# The parts are described in docs/tests.md. The slow ones run each night, and on request; kernel never does.
name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  KEELSON_STRICT_SKIPS: "1"

jobs:
  basic:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: make test
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: basic
          path: .state/test
          include-hidden-files: true

  part:
    strategy:
      fail-fast: false
      matrix:
        part: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
          && '["lint", "system", "long"]'
          || '["lint", "system", "long", "slow", "simulation", "portable", "wine", "native", "arm64", "packages"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The real peers come from Debian. The tests make namespaces, cgroups and overlay mounts, which cannot lie on the
    # container's own overlay.
    container:
      image: debian:12
      options: --privileged --init --cgroupns host
      volumes: [/tmp]
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates curl git libicu72 make
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The parts system and native build the latest release from the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: make test-all PART=${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.part }}
          path: .state/test
          include-hidden-files: true
