#!/usr/bin/env bash
# Tries Stryker.NET's mutants of a library against its suite: see "Mutants" in docs/tests.md.
# usage: eng/stryker.sh Raft|Store [SECONDS for a mutant] [regular expression of tests]
source "$(dirname "$0")/environment.sh"

library=$1
case $library in
    Raft) sources='.' ;;
    Store) sources='Applier\.cs|/StateMachine\.cs|/Log(Recovery|Scan|Replay|Tail|Reach)\.cs|/Watch/' ;;
    *) fail "expected SUITE=Raft or SUITE=Store, found $library" ;;
esac
folder=$PWD/out/stryker/$library
assembly=Keelson.$library.dll

# Stryker compiles all mutants into one assembly, and takes it away after its run. So its only test keeps a copy.
make_mutants() {
    local project=$folder/tree/tests/Keeper
    rm -rf "$folder/tree"
    mkdir -p "$project" "$folder/tree/src"
    cp -r Directory.* global.json eng "$folder/tree/"
    cp -r src/Directory.* src/Base "src/$library" "$folder/tree/src/"
    # With its option --mutate, Stryker would still compile the mutants of all other files, which takes minutes.
    find "$folder/tree/src/$library" -name '*.cs' | { grep -vE "$sources" || true; } |
        xargs --no-run-if-empty sed -i '1i // Stryker disable all'
    cat >"$project/Keeper.csproj" <<END
<Project Sdk="Microsoft.NET.Sdk">
  <ItemGroup>
    <PackageReference Include="NUnit;NUnit3TestAdapter;Microsoft.NET.Test.Sdk" />
    <ProjectReference Include="../../src/$library/Keelson.$library.csproj" />
  </ItemGroup>
</Project>
END
    cat >"$project/Keeper.cs" <<END
public class Keeper
{
    [NUnit.Framework.Test]
    public void Copy()
    {
        var library = System.Reflection.Assembly.Load("Keelson.$library");
        File.Copy(library.Location, "$folder/$assembly", overwrite: true);
        // If no mutant at all is reached, Stryker distrusts that and tries each of them.
        Type? control = library.GetTypes().SingleOrDefault(type => type.Name == "MutantControl");
        control?.GetMethod("IsActive")!.Invoke(null, [0]);
    }
}
END
    # The wording of a message is no promise.
    echo '{"stryker-config": {"ignore-mutations": ["String"]}}' >"$project/stryker-config.json"
    dotnet tool restore >/dev/null
    (cd "$project" && RunAnalyzers=false with_progress dotnet stryker --configuration "$configuration" \
        --skip-version-check --reporter json --output "$folder")
}

mkdir -p "$folder"
hash="$sources $(find "src/$library" -name '*.cs' -print0 | LC_ALL=C sort -z | xargs -0 cat | sha256sum)"
if [ "$hash" != "$(cat "$folder/sources" 2>/dev/null)" ]; then
    say "making the mutants of src/$library"
    # Mutants that look alike are numbered, so what was noticed before may now stand for others.
    rm -f "$folder/noticed.tsv"
    make_mutants
    echo "$hash" >"$folder/sources"
fi

build_without_analyzers tests/Mutants
build_without_analyzers "tests/$library.Tests"
# Tests find the repository above their folder.
rm -rf "$folder/suite"
cp -r "$(output_folder "Keelson.$library.Tests")" "$folder/suite"
exec dotnet "$(output_folder Keelson.Mutants)/Keelson.Mutants.dll" "$library" "$folder" "${2:-120}" "${3:-}"
