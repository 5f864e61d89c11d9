using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Keelson.Architecture.Rules;

/// <summary>
/// Restrictions of the pure core. eng/BannedSymbols.txt bans single symbols, such as files, clocks and threads.
/// </summary>
internal static class CoreRules
{
    private const string HostNamespace = "Keelson.Store.Host";

    // Banned symbols are only detected in calls, not in signatures.
    private static readonly string[] AsyncTypes =
    [
        "Task", "ValueTask", "TaskCompletionSource", "TaskScheduler", "CancellationToken", "CancellationTokenSource",
        "IAsyncEnumerable", "IAsyncEnumerator", "IAsyncDisposable", "IValueTaskSource",
    ];

    public static IEnumerable<RuleViolation> All(SourceFile file) =>
        Unsafe(file).Concat(Async(file)).Concat(Host(file));

    private static IEnumerable<RuleViolation> Unsafe(SourceFile file)
    {
        if (file.Path.StartsWith("src/Base/Memory/", StringComparison.Ordinal))
        {
            yield break;
        }

        foreach (SyntaxToken token in file.Root.DescendantTokens().Where(part => part.IsKind(SyntaxKind.UnsafeKeyword)))
        {
            yield return file.ViolationAt("unsafe", file.LineOf(token), "unsafe",
                "pointers live in src/Base/Memory: use spans over a NativeBlock");
        }
    }

    private static IEnumerable<RuleViolation> Async(SourceFile file)
    {
        if (!file.IsCore)
        {
            yield break;
        }

        foreach (SyntaxToken token in file.Root.DescendantTokens())
        {
            if (token.IsKind(SyntaxKind.AsyncKeyword) || token.IsKind(SyntaxKind.AwaitKeyword))
            {
                yield return file.ViolationAt("async-core", file.LineOf(token), token.Text,
                    "cores are synchronous: return the work to do, the shell does it");
            }
        }

        foreach (SimpleNameSyntax name in file.Root.DescendantNodes().OfType<SimpleNameSyntax>())
        {
            if (AsyncTypes.Contains(name.Identifier.Text))
            {
                yield return file.ViolationAt("async-core", file.LineOf(name), name.Identifier.Text,
                    "cores are synchronous: return the work to do, the shell awaits it");
            }
        }

        foreach (UsingDirectiveSyntax use in file.Root.DescendantNodes().OfType<UsingDirectiveSyntax>())
        {
            if (use.Name?.ToString() is "System.Threading.Tasks" or "System.Threading.Channels")
            {
                yield return file.ViolationAt("async-core", file.LineOf(use), use.ToString(),
                    "cores are synchronous: remove the using and return the work to do");
            }
        }
    }

    // In Store only Host uses threads and files, and no other folder may depend on it.
    private static IEnumerable<RuleViolation> Host(SourceFile file)
    {
        if (!file.Path.StartsWith("src/Store/", StringComparison.Ordinal) || !file.IsCore)
        {
            yield break;
        }

        foreach (SyntaxNode node in file.Root.DescendantNodes().Where(node => node is NameSyntax))
        {
            string name = node.ToString();
            if (name == HostNamespace || name is "Store.Host" || name.StartsWith("Host.", StringComparison.Ordinal))
            {
                yield return file.ViolationAt("names-host", file.LineOf(node), name,
                    "Host calls the core, never the other way: take an interface from src/Base/Seams");
            }
        }
    }
}
