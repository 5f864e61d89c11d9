#!/usr/bin/env bash
# NuGet packages of the libraries that are for other people, and the program, which needs no .NET, in archives.
source "$(dirname "$0")/environment.sh"

rid=$(runtime_identifier)
rm -rf out/package
say "compiling the store ahead of time"
PLATFORM=linux-x64 eng/ready-to-run.sh out/ready/linux-x64
PLATFORM=linux-arm64 eng/ready-to-run.sh out/ready/linux-arm64
# NuGet keeps what it has once unpacked under a version, so each build has its own: the minute as the last number.
series=$(sed -n 's|.*<Version>\(.*\)\.[0-9]*</Version>.*|\1|p' Directory.Build.props)
version=$series.$((($(date +%s) - $(date -d 2026-01-01 +%s)) / 60))
say "packing NuGet packages $version"
# Paths of this machine are left out of them, which tests need in their own builds.
packages=(eng/package/packages.slnf -c "$configuration" --artifacts-path out/artifacts/packages
    -p:PackageVersion="$version" -p:ContinuousIntegrationBuild=true -p:RunAnalyzers=false
    -p:KeelsonReadyFolder="$PWD/out/ready")
# One package includes projects that depend on it. Building them while it is packed is a cycle for MSBuild.
dotnet_with_progress build "${packages[@]}"
dotnet_with_progress pack "${packages[@]}" --no-build -o out/package
eng/build.sh
mkdir -p "out/package/$rid"
if [ -e "$(program_folder)/keelson.dll" ]; then
    say "no native executable: bundling the runtime (takes about two minutes)"
    dotnet_with_progress publish src/Cli -c "$configuration" -r "$rid" --self-contained true \
        --artifacts-path out/artifacts/package -p:KeelsonLockFolder=out/artifacts/package/locks \
        -p:PublishSingleFile=true -p:IncludeNativeLibrariesForSelfExtract=true -p:EnableCompressionInSingleFile=true \
        -p:PublishDocumentationFiles=false -p:PublishReferencesDocumentationFiles=false -o "out/package/$rid"
else
    cp "$(program_folder)/keelson" "out/package/$rid/"
fi
eng/archives.sh "out/package/$rid/keelson" "$version" out/package
ls -l out/package out/package/"$rid"/keelson
say "packages are in out/package, with their dependencies"
