using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Keelson.Architecture.Rules;

/// <summary>Location and names of types.</summary>
internal static class NamingRules
{
    // Words without meaning.
    private static readonly string[] BannedWords = ["Utils", "Util", "Utilities", "Helpers", "Helper", "Manager"];

    // Kubernetes' own terms.
    private static readonly string[] UpstreamNames = ["ControllerRefManager", "FieldManager"];

    // Public types keep the namespace in which they were released, wherever their files are.
    private static readonly string[] ReleasedNames =
    [
        "Keelson.ApiServer.Access.NodeCertificates", "Keelson.ApiServer.Access.Options.AccessOptions",
        "Keelson.ApiServer.Access.Options.OidcOptions", "Keelson.ApiServer.Access.Options.RequestHeaderOptions",
        "Keelson.ApiServer.Access.Options.ReviewWebhookOptions", "Keelson.ApiServer.Addresses.PortRange",
        "Keelson.ApiServer.Audit.AuditOptions", "Keelson.ApiServer.Certificates.CertificateFiles",
        "Keelson.ApiServer.Encryption.EncryptionOptions", "Keelson.ApiServer.Tokens.ServiceAccountOptions",
        "Keelson.Objects.Rules.KindRules", "Keelson.Objects.Rules.ObjectMetaRules",
        "Keelson.Objects.Warnings.KindWarnings", "Keelson.Objects.Warnings.PodWarnings",
    ];

    public static IEnumerable<RuleViolation> All(SourceFile file) =>
        Namespace(file).Concat(OneType(file)).Concat(Banned(file)).Concat(NamespaceWord(file));

    private static IEnumerable<RuleViolation> Namespace(SourceFile file)
    {
        string expected = file.Folder.Length == 0 ? file.Project : $"{file.Project}.{file.Folder.Replace('/', '.')}";
        foreach (BaseNamespaceDeclarationSyntax space in file.Root.Members.OfType<BaseNamespaceDeclarationSyntax>())
        {
            if (space.Name.ToString() != expected && !ReleasedNames.Contains($"{space.Name}.{file.Name}")
                && !IsPublicInStore(file, space))
            {
                yield return file.ViolationAt("namespace", file.LineOf(space), space.Name.ToString(),
                    $"namespaces equal folders: write `namespace {expected};` or move the file");
            }
        }
    }

    /// <summary>A program needs one <c>using</c> for the whole store, whichever folder has the type.</summary>
    private static bool IsPublicInStore(SourceFile file, BaseNamespaceDeclarationSyntax space) =>
        file.Project == "Keelson.Store" && space.Name.ToString() == file.Project
        && file.TopLevelTypes.Any(static type => type.Modifiers.Any(SyntaxKind.PublicKeyword));

    private static IEnumerable<RuleViolation> OneType(SourceFile file)
    {
        List<MemberDeclarationSyntax> types = file.TopLevelTypes.ToList();
        var visible = types.Where(type => type.Modifiers.Any(SyntaxKind.PublicKeyword)).ToList();
        foreach (MemberDeclarationSyntax type in visible.Skip(1))
        {
            string name = SourceFile.TypeName(type);
            yield return file.ViolationAt("one-public-type", file.LineOf(type), name, $"move it to {name}.cs");
        }

        // `Wal.Flush.cs` holds the part of `Wal` that flushes.
        string stem = file.Name.Split('.')[0];
        MemberDeclarationSyntax? main = visible.FirstOrDefault() ?? types.FirstOrDefault();
        bool named = visible.Count > 0
            ? SourceFile.TypeName(visible[0]) == stem
            : types.Count == 0 || types.Any(type => SourceFile.TypeName(type) == stem);
        if (!named && main is not null)
        {
            string name = SourceFile.TypeName(main);
            yield return file.ViolationAt(
                "file-name", file.LineOf(main), name, $"a file is named for its type: {name}.cs");
        }
    }

    private static IEnumerable<RuleViolation> Banned(SourceFile file)
    {
        IEnumerable<(string Name, int Line)> names = file.Root.DescendantNodes().OfType<BaseTypeDeclarationSyntax>()
            .Select(type => (type.Identifier.Text, file.LineOf(type.Identifier)))
            .Concat(file.Folder.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(part => (part, 1)));
        foreach ((string name, int line) in names.Where(static found => !UpstreamNames.Contains(found.Name)))
        {
            if (BannedWords.FirstOrDefault(word => name.EndsWith(word, StringComparison.Ordinal)) is { } word)
            {
                yield return file.ViolationAt("banned-name", line, name,
                    $"\"{word}\" names nothing: say what it does or owns, or move the function to the type it serves");
            }
        }
    }

    // A type with the name of its namespace makes both ambiguous.
    private static IEnumerable<RuleViolation> NamespaceWord(SourceFile file)
    {
        string space = file.Folder.Length == 0 ? file.Project : file.Folder;
        string word = space[(space.LastIndexOfAny(['/', '.']) + 1)..];
        foreach (MemberDeclarationSyntax type in file.TopLevelTypes)
        {
            if (SourceFile.TypeName(type) == word)
            {
                yield return file.ViolationAt("namespace-word", file.LineOf(type), word,
                    "a type is not named like its namespace: use the longer word (KeyValueStore, not Store.Store)");
            }
        }
    }
}
