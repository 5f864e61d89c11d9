#!/usr/bin/env bash
# NuGet packages of the libraries that are for other people, and the program, which needs no .NET, in archives and as
# a container image.
source "$(dirname "$0")/environment.sh"

rid=$(runtime_identifier)
rm -rf out/package
say "compiling the store ahead of time"
PLATFORM=linux-x64 eng/ready-to-run.sh out/ready/linux-x64
PLATFORM=linux-arm64 eng/ready-to-run.sh out/ready/linux-arm64
version=$(product_version)
say "packing NuGet packages $version"
# Paths of this machine are left out of them, which tests need in their own builds.
packages=(eng/package/packages.slnf -c "$configuration" --artifacts-path out/artifacts/packages
    -p:ContinuousIntegrationBuild=true -p:RunAnalyzers=false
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
    cp "$(program_folder)"/keelson{,-store} "out/package/$rid/"
fi
eng/archives.sh "out/package/$rid/keelson" "$version" out/package
# The script has said why if this system cannot make the image.
eng/image.sh "out/package/$rid/keelson" "$version" out/package || [ $? -eq 3 ]
(cd out/package && sha256sum keelson[-_]"$version"[-_]* [Kk]eelson*.nupkg >SHA256SUMS && du -h [Kk]eelson*)

# NuGet never unpacks a version a second time, so projects would go on with an earlier build of these packages.
cache=$(dotnet nuget locals global-packages --list | sed 's/^[^/]*//; s|/$||')
if compgen -G "$cache/keelson*/$version" >/dev/null; then
    warn "NuGet has cached an earlier build of $version. To use this one: rm -r '$cache'/keelson*/$version"
fi
say "packages are in out/package, with their dependencies"
