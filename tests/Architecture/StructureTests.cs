using System.Text.RegularExpressions;
using Keelson.Architecture.Rules;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Keelson.Architecture;

/// <summary>Goal: projects, solution and documents are consistent.</summary>
public sealed partial class StructureTests
{
    [Test]
    public void Projects_All_ReferenceOnlyWhatTheLawAllows()
    {
        List<string> violations = Repository.Projects.SelectMany(ReferenceRules.Check)
            .Select(item => item.ToString()).ToList();
        Assert.That(violations, Is.Empty, string.Join('\n', violations));
    }

    [Test]
    public void Projects_All_CompileOnlyTheirOwnFiles() => Assert.That(
        Repository.Projects.Select(static project => project.Path).Where(
            static path => Repository.ReadText(path).Contains("<Compile Include", StringComparison.Ordinal)),
        Is.Empty, "reference the project that has the file, or move the file down");

    [Test]
    public void Folders_All_UseOnlyLowerLayers()
    {
        List<string> violations = LayerRules.Check([.. Repository.Sources]).Select(item => item.ToString()).ToList();
        Assert.That(violations, Is.Empty, string.Join('\n', violations));
    }

    [Test]
    public void TypeNames_OfTheProduct_StandForOneThingEach()
    {
        // Both are public, and users' programs name them: etcd's event and that of Kubernetes.
        const string Promised = "WatchEvent";
        // An extension block has no name. A case of a union is written with the union's name, as in TxnOperation.Put.
        IEnumerable<string> repeated =
            from file in Repository.Sources
            where file.Path.StartsWith("src/", StringComparison.Ordinal)
            from type in file.Root.DescendantNodes().OfType<BaseTypeDeclarationSyntax>()
            where type.Identifier.Text.Length > 0
            let outer = (type.Parent as BaseTypeDeclarationSyntax)?.Identifier.Text
            where outer is null || type.BaseList?.Types[0].Type.ToString() != outer
            group outer ?? Path.GetDirectoryName(file.Path) by type.Identifier.Text into places
            where places.Key != Promised && places.Distinct().Count() > 1
            select $"{places.Key}: {string.Join(", ", places.Distinct())}";
        Assert.That(repeated, Is.Empty, "give the newer type a name that says what is different about it");
    }

    [Test]
    public void Solution_Format_IsClassic()
    {
        Assert.That(Repository.ReadText("Store.sln").TrimStart('\uFEFF', '\r', '\n'),
            Does.StartWith("Microsoft Visual Studio Solution File, Format Version 12.00"),
            "Store.sln: `dotnet new sln -f sln` gives the classic format, which every tool reads");
    }

    // A directory without sources is no project yet.
    [Test]
    public void Solution_Projects_AreThoseOnDisk()
    {
        HashSet<string> withSource = Repository.Sources.Select(file => file.Project).ToHashSet(StringComparer.Ordinal);
        IEnumerable<string> onDisk = Repository.Projects.Where(item => withSource.Contains(item.Name))
            .Select(item => item.Path);
        IEnumerable<string> listed = SolutionProject().Matches(Repository.ReadText("Store.sln"))
            .Select(match => match.Groups[1].Value.Replace('\\', '/'));
        Assert.That(listed.Where(path => withSource.Contains(Path.GetFileNameWithoutExtension(path))),
            Is.EquivalentTo(onDisk), "`dotnet sln Store.sln add --solution-folder <folder> <project>` adds a project");
    }

    [Test]
    public void Solution_Projects_AllExist()
    {
        IEnumerable<string> missing = SolutionProject().Matches(Repository.ReadText("Store.sln"))
            .Select(match => match.Groups[1].Value.Replace('\\', '/'))
            .Where(path => !Repository.Exists(path));
        Assert.That(missing, Is.Empty, "`dotnet sln Store.sln remove <project>` removes a project");
    }

    [Test]
    public void Formats_AllDocuments_AreNamedInTheArchitecture()
    {
        const string architecture = "docs/ARCHITECTURE.md";
        List<string> formats = Repository.FilesBelow("docs/formats", "*.md").ToList();
        string text = Repository.Exists(architecture) ? Repository.ReadText(architecture) : string.Concat(formats);
        IEnumerable<string> unnamed = formats
            .Where(path => !text.Contains(path["docs/".Length..], StringComparison.Ordinal));
        Assert.That(unnamed, Is.Empty, $"{architecture}: link each of these, a format nobody finds is not documented");
    }

    [GeneratedRegex("^Project\\(.*\"([^\"]+\\.csproj)\"", RegexOptions.Multiline)]
    private static partial Regex SolutionProject();
}
