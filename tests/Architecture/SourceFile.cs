using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Keelson.Architecture;

/// <summary>A C# file with its text, syntax tree and location.</summary>
internal sealed class SourceFile
{
    // The analysis library is older than the compiler and must accept newer syntax.
    private static readonly CSharpParseOptions Options = new(LanguageVersion.Preview);

    public SourceFile(string path, string project, string folder, string text)
    {
        Path = path;
        Project = project;
        Folder = folder;
        Lines = text.Split('\n');
        Tree = CSharpSyntaxTree.ParseText(text, Options);
        Root = Tree.GetCompilationUnitRoot();
    }

    /// <summary>Relative to the repository, with forward slashes.</summary>
    public string Path { get; }

    /// <summary>The project's root namespace: its name, unless it sets another.</summary>
    public string Project { get; }

    /// <summary>Relative to the project: "" or "Log" or "Log/Segments".</summary>
    public string Folder { get; }

    public IReadOnlyList<string> Lines { get; }

    public SyntaxTree Tree { get; }

    public CompilationUnitSyntax Root { get; }

    public string Name => System.IO.Path.GetFileNameWithoutExtension(Path);

    public bool IsCore =>
        (Path.StartsWith("src/Base/", StringComparison.Ordinal)
            || Path.StartsWith("src/Cel/", StringComparison.Ordinal)
            || Path.StartsWith("src/Objects/", StringComparison.Ordinal)
            || Path.StartsWith("src/Raft/", StringComparison.Ordinal)
            || Path.StartsWith("src/Store/", StringComparison.Ordinal))
        && !Path.StartsWith("src/Base/Net/", StringComparison.Ordinal)
        && !Path.StartsWith("src/Base/Tasks/", StringComparison.Ordinal)
        && !Path.StartsWith("src/Store/Host/", StringComparison.Ordinal)
        && !IsEmbeddingApi;

    /// <summary>
    /// The API that embedding programs call: it awaits Host's work, but lives in the library's root namespace, or
    /// serves types that do.
    /// </summary>
    private bool IsEmbeddingApi => Project == "Keelson.Store" && Folder switch
    {
        "Collections" or "Collections/Queries" or "Collections/Writes" or "Indexes" or "Locks" => true,
        "" => Name.Split('.')[0] is "KeyValueStore" or "IKeelsonStore" or "KeelsonStoreExtensions" or "RenewedLease"
            or "StoreSection" or "CallerContext" or "WriteBatches" or "RetentionLoop" or "LatestReads" or "RangePages"
            or "IServerStore" or "IMeasuredStore" or "SpaceGuard" or "PageSigner",
        _ => false,
    };

    public IEnumerable<MemberDeclarationSyntax> TopLevelTypes =>
        Root.DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
            .OfType<MemberDeclarationSyntax>()
            .Where(member => member is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax);

    public static string TypeName(MemberDeclarationSyntax type) => type switch
    {
        BaseTypeDeclarationSyntax declaration => declaration.Identifier.Text,
        DelegateDeclarationSyntax declaration => declaration.Identifier.Text,
        _ => throw new ArgumentException("not a type declaration", nameof(type)),
    };

    public int LineOf(SyntaxNode node) => Tree.GetLineSpan(node.Span).StartLinePosition.Line + 1;

    public int LineOf(SyntaxToken token) => Tree.GetLineSpan(token.Span).StartLinePosition.Line + 1;

    public int LineOf(SyntaxTrivia trivia) => Tree.GetLineSpan(trivia.Span).StartLinePosition.Line + 1;

    public RuleViolation ViolationAt(string rule, int line, string subject, string advice) =>
        new(rule, Path, line, subject) { Advice = advice };
}
