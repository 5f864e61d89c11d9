using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Keelson.Architecture.Rules;

/// <summary>A delay for retries or polls comes from RetryDelays, or says where its number is from.</summary>
internal static partial class DelayRules
{
    public static IEnumerable<RuleViolation> All(SourceFile file) =>
        from field in file.Root.DescendantNodes().OfType<FieldDeclarationSyntax>()
        where file.Path.StartsWith("src/", StringComparison.Ordinal) && Delay().IsMatch(field.Declaration.ToString())
            && !field.GetLeadingTrivia().ToFullString().Contains("///", StringComparison.Ordinal)
            && !field.Parent!.GetLeadingTrivia().ToFullString().Contains(".go", StringComparison.Ordinal)
        select file.ViolationAt("delay", file.LineOf(field), field.Declaration.Variables[0].Identifier.Text,
            "take one of RetryDelays, or name the source or the reason for this number in a comment");

    [GeneratedRegex(@"^(ExponentialBackoff \w+|TimeSpan \w*(Retry|Backoff|Poll)\w*) =.*\(\d", RegexOptions.Singleline)]
    private static partial Regex Delay();
}
