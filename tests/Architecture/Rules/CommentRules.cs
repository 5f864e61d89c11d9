using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Keelson.Architecture.Rules;

/// <summary>Unfinished work needs an issue, and regions and conditional text are not allowed.</summary>
internal static partial class CommentRules
{
    public static IEnumerable<RuleViolation> All(SourceFile file)
    {
        foreach (SyntaxTrivia trivia in file.Root.DescendantTrivia())
        {
            if (trivia.IsKind(SyntaxKind.RegionDirectiveTrivia))
            {
                yield return file.ViolationAt("region", file.LineOf(trivia), "#region",
                    "a file that needs folding needs splitting: one type per concern");
            }
            else if (trivia.IsKind(SyntaxKind.PragmaWarningDirectiveTrivia))
            {
                yield return file.ViolationAt("pragma", file.LineOf(trivia), "#pragma warning",
                    "a rule is on, or off in .editorconfig with its reason");
            }
            else if (trivia.IsKind(SyntaxKind.IfDirectiveTrivia))
            {
                yield return file.ViolationAt("conditional", file.LineOf(trivia), "#if",
                    "CI compiles release builds only and would not see the other branch break: use BuildKind");
            }
            else if (AdviceFor(trivia.ToFullString()) is { } advice)
            {
                yield return file.ViolationAt("promise", file.LineOf(trivia), "unfinished work in a comment", advice);
            }
        }
    }

    /// <summary>Advice about a comment that promises work; null for others.</summary>
    public static string? AdviceFor(string comment) =>
        BareFix().IsMatch(comment) ? "fix it now, or open an issue and write `TODO #number: what`"
        : BareTodo().IsMatch(comment) ? "write `TODO #number: what`, with the number of the issue that will do it"
        : null;

    [GeneratedRegex(@"\bFIXME\b|\bXXX\b")]
    private static partial Regex BareFix();

    [GeneratedRegex(@"\bTODO\b(?! #\d+)")]
    private static partial Regex BareTodo();
}
