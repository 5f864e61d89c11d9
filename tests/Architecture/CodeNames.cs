using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Keelson.Architecture;

/// <summary>Compares the C# that a page has between backticks with the sources.</summary>
internal static partial class CodeNames
{
    private const string RootNamespace = "Keelson.";

    private static readonly Lazy<ILookup<string, MemberDeclarationSyntax>> Types = new(static () => Repository.Sources
        .Where(static file => file.Path.StartsWith("src/", StringComparison.Ordinal))
        .SelectMany(static file => file.TopLevelTypes).ToLookup(SourceFile.TypeName));

    /// <summary>Nothing if the span does not start like a name, a call, a creation or an attribute.</summary>
    public static IEnumerable<string> UnknownIn(string span) => Code().IsMatch(span) && !FileName().IsMatch(span)
        ? Chain().Matches(Literal().Replace(span, "")).Select(static match => match.Value)
            .Where(static chain => !Exists(chain))
        : [];

    private static bool Exists(string chain)
    {
        if (Project().Match(chain) is { Success: true } project)
        {
            return Repository.Projects.Any(each => each.Name == RootNamespace + project.Groups["name"].Value);
        }

        string[] parts = chain.Replace("()", "", StringComparison.Ordinal).Split('.');
        return parts is [var type, var member, ..] && Types.Value.Contains(type)
            ? Types.Value[type].SelectMany(MembersOf).Any(name => name.Text == member)
            : parts.Where(static part => Name().IsMatch(part)).All(SourceWords.Contain);
    }

    /// <summary>Those that the type declares itself, which include the parameters of a positional record.</summary>
    private static IEnumerable<SyntaxToken> MembersOf(MemberDeclarationSyntax type) =>
        type.ChildNodes().SelectMany(static node => node switch
        {
            BaseFieldDeclarationSyntax field => field.Declaration.Variables.Select(static syntax => syntax.Identifier),
            ParameterListSyntax list => list.Parameters.Select(static syntax => syntax.Identifier),
            MemberDeclarationSyntax member => member.ChildTokens(),
            _ => [],
        });

    [GeneratedRegex(@"^(?:new |\[)?(?:[a-z]\w*\.)*[A-Z][A-Za-z\d]*[a-z][A-Za-z]*(?:$|[.(<\]]| [={])")]
    private static partial Regex Code();

    [GeneratedRegex(@"\.(?:txt|props)$")]
    private static partial Regex FileName();

    [GeneratedRegex("\"[^\"]*\"")]
    private static partial Regex Literal();

    [GeneratedRegex(@"\w+(?:(?:\(\))?\.\w+)*")]
    private static partial Regex Chain();

    [GeneratedRegex("^[A-Z].*[a-z]")]
    private static partial Regex Name();

    /// <summary>A package, an assembly or a test suite.</summary>
    [GeneratedRegex(@"^(?:Keelson\.(?<name>\w+)(?:\.dll)?|(?<name>[\w.]+\.Tests))$")]
    private static partial Regex Project();
}
