# Sourced by the scripts in eng/: one place for what they share.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# The summary lines are parsed, so they must be English; a build server that lingers would outlive the script.
export DOTNET_CLI_UI_LANGUAGE=en DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 MSBUILDDISABLENODEREUSE=1
export NuGetAudit=false
configuration=Release

say() { printf '== %s\n' "$*"; }

warn() { printf 'warning: %s\n' "$*" >&2; }

fail() {
    printf 'error: %s\n' "$*" >&2
    exit 1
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
            '  Generating native code') printf '%5d s  making native code, the longest step\n' $((SECONDS - start)) ;;
            '' | '  '*' -> '*/ | '  Determining projects'* | '  Restored '* | *' up-to-date for restore.') ;;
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
        *) fail "no build is prepared for $(uname -m); use: dotnet publish src/Cli" ;;
    esac
}

# Where eng/build.sh puts the program.
program_folder() {
    if [ "$(runtime_identifier)" = "$(PLATFORM='' runtime_identifier)" ]; then
        echo out/keelson
    else
        echo "out/$(runtime_identifier)"
    fi
}

# Projects of the solution, one path a line.
solution_projects() {
    dotnet sln Store.sln list | tr -d '\r' | grep '\.csproj$'
}
