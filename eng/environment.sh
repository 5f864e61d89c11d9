# Sourced by the scripts in eng/: one place for what they share.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# The summary lines are parsed, so they must be English; a build server that lingers would outlive the script.
export DOTNET_CLI_UI_LANGUAGE=en DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 MSBUILDDISABLENODEREUSE=1
export NuGetAudit=false
# The SDK's first run would look for workloads and make a certificate. Nothing here uses either.
export DOTNET_SKIP_WORKLOAD_INTEGRITY_CHECK=true DOTNET_GENERATE_ASPNET_CERTIFICATE=false
configuration=Release

say() { printf '== %s\n' "$*"; }

warn() { printf 'warning: %s\n' "$*" >&2; }

fail() {
    printf 'error: %s\n' "$*" >&2
    exit 1
}

require_sdk() {
    dotnet --version >/dev/null 2>&1 ||
        fail "expected the .NET 11 SDK, but \`dotnet --version\` fails: see https://dotnet.microsoft.com/download"
    # The launcher of a program that is built for the runtime does not search PATH for it.
    export DOTNET_ROOT=${DOTNET_ROOT:-$(dirname "$(readlink -f "$(command -v dotnet)")")}
}

# Installs the npm packages of a folder as its lock file pins them, unless they are there. $1: the folder, $2: for what
install_npm_packages() {
    command -v npm >/dev/null || fail "$2 needs Node.js 26 with npm: see https://nodejs.org/en/download"
    if ! cmp -s "$1/package-lock.json" "$1/node_modules/.installed"; then
        (cd "$1" && npm ci --ignore-scripts --no-audit --no-fund >/dev/null)
        cp "$1/package-lock.json" "$1/node_modules/.installed"
    fi
}

# Runs a command that is silent for long, and says how far it is: each project that is compiled, and every
# PROGRESS_SECONDS (15) that it still works.
with_progress() {
    "$@" 2>&1 | tell_progress
}

tell_progress() {
    local start=$SECONDS line="" part status
    while true; do
        status=0
        IFS= read -r -t "${PROGRESS_SECONDS:-15}" part || status=$?
        line+=$part
        if [ "$status" -gt 128 ]; then
            printf '%5d s  still working\n' $((SECONDS - start))
            continue
        fi
        case $line in
            '  '*' -> '*.dll) line=${line%% -> *} && printf '%5d s  compiled %s\n' $((SECONDS - start)) "${line#  }" ;;
            '  Generating native code') printf '%5d s  generating native code, the longest step\n' $((SECONDS - start)) ;;
            '' | '  '*' -> '*/ | '  Determining projects'* | '  Restored '* | *' up-to-date for restore.') ;;
            'Build succeeded.' | '    0 Warning(s)' | '    0 Error(s)' | 'Time Elapsed '*) ;;
            *) printf '%s\n' "$line" ;;
        esac
        [ "$status" -eq 0 ] || return 0
        line=""
    done
}

# dotnet build, publish or pack with their progress. $@: the verb and its arguments.
dotnet_with_progress() {
    with_progress dotnet "$@" -v m -clp:NoSummary
}

# For processes that live for seconds or minutes, much of which goes into JIT compilation: no profiling, optimization
# only after 1,024 calls (in hexadecimal) instead of 30, and no second mapping of code (W^X). Not for servers.
tune_for_short_runs() {
    export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=400
}

# $1: a project or solution. Analyzers take most of a build's time; the next build with them makes up for this one.
build_without_analyzers() (
    say "building $1"
    tune_for_short_runs
    dotnet_with_progress build "$1" -c "$configuration" -p:RunAnalyzers=false
)

build_with_analyzers() (
    say "building all projects with analyzers"
    tune_for_short_runs
    dotnet_with_progress build Store.sln -c "$configuration"
)

# $1: a project's name.
output_folder() { echo "artifacts/bin/$1/${configuration,,}"; }

# Identifies what the program is built from. Timestamps would miss a deleted file, and change with every checkout.
source_hash() {
    find src eng/Kinds Directory.* global.json -type f ! -name '*.md' -print0 | LC_ALL=C sort -z |
        xargs -0 sha256sum | sha256sum
}

is_program_current() { [ -x out/keelson/keelson ] && [ "$(cat out/keelson.sources 2>/dev/null)" = "$(source_hash)" ]; }

# Sets program: the executable that SERVER names, or the native one, which is built unless it is current.
find_program() {
    program=${SERVER:-${KEELSON_PROGRAM:-}}
    [ -n "$program" ] || is_program_current || eng/build.sh
    program=${program:-out/keelson/keelson}
}

# Sets store, the command of a store server: that of SERVER, or the native keelson-store, built unless it is current.
find_store() {
    store=${SERVER:-${KEELSON_PROGRAM:-out/keelson/keelson-store}}
    [ -n "${SERVER:-${KEELSON_PROGRAM:-}}" ] || [ "$(cat out/keelson.store-sources 2>/dev/null)" = "$(source_hash)" ] ||
        eng/build.sh store
    [[ $store = *keelson-store ]] || store+=" store"
}

# Sets program: the native executable if it was built from these sources, otherwise a build for the .NET runtime.
# $1: a folder for that build, so that later builds do not replace the files of a running program.
prepare_program() {
    program=out/keelson/keelson
    if ! is_program_current; then
        require_sdk
        build_without_analyzers src/Cli
        mkdir -p "$1"
        cp -a --remove-destination "$(output_folder Keelson.Cli)/." "$1"
        program=$1/keelson
        say "running $program on the .NET runtime; \`make build\` builds the native executable"
    fi
}

# Replaces the terminal's last line. One that is too long would wrap, and only its last row would be replaced.
show_status() {
    local columns
    columns=$(stty size 2>/dev/null </dev/tty | cut -d ' ' -f 2) || true
    [ "${columns:-0}" -gt 0 ] || columns=${COLUMNS:-80}
    printf '\r\033[K%s' "${1:0:columns - 1}"
}

# Rewrites the whitespace of the sources; with --verify-no-changes only complains. As a folder of files: reading all
# projects would take ten times as long.
format_whitespace() {
    dotnet format whitespace . --folder --exclude artifacts data out .peers .state "$@"
}

# Where the program is to run: PLATFORM, or this machine.
runtime_identifier() {
    case "${PLATFORM:-$(uname -m)}" in
        linux-x64 | linux-arm64) echo "$PLATFORM" ;;
        x86_64) echo linux-x64 ;;
        aarch64) echo linux-arm64 ;;
        *) fail "unsupported architecture $(uname -m); try: dotnet publish src/Cli" ;;
    esac
}

# The same, as Debian and container images name it.
architecture() {
    case "$(runtime_identifier)" in
        linux-x64) echo amd64 ;;
        linux-arm64) echo arm64 ;;
    esac
}

# Copies keelson, and the keelson-store beside it if there is one. $1: the former's path, $2: a folder
install_programs() {
    local small
    small=$(dirname "$1")/keelson-store
    install -D -m 755 "$1" "$2/keelson"
    [ ! -f "$small" ] || install -m 755 "$small" "$2"
}

product_version() { sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props; }

# Where eng/build.sh puts the program.
program_folder() {
    if [ "$(runtime_identifier)" = "$(PLATFORM='' runtime_identifier)" ]; then
        echo out/keelson
    else
        echo "out/$(runtime_identifier)"
    fi
}
