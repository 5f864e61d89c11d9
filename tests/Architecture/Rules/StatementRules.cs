using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Keelson.Architecture.Rules;

/// <summary>A choice whether to act is an <c>if</c>, and a dropped exception has a reason.</summary>
internal static class StatementRules
{
    public static IEnumerable<RuleViolation> All(SourceFile file)
    {
        bool isProduct = file.Path.StartsWith("src/", StringComparison.Ordinal)
            && !file.Path.StartsWith("src/Base/Tasks/", StringComparison.Ordinal);
        foreach (SyntaxNode node in file.Root.DescendantNodes())
        {
            if (node is ExpressionStatementSyntax statement && HidesAnIf(statement.Expression))
            {
                yield return file.ViolationAt("hidden-if", file.LineOf(node), "?", "write an if statement");
            }
            else if (isProduct && DropsWithoutReason(node))
            {
                yield return file.ViolationAt(
                    "dropped-exception", file.LineOf(node), "exception", "say in a comment why it may be dropped");
            }
            else if (isProduct && node is IdentifierNameSyntax { Identifier.Text: "ConfigureAwait" })
            {
                yield return file.ViolationAt(
                    "scheduler", file.LineOf(node), "ConfigureAwait",
                    "stay on the simulator's scheduler; to drop an exception, use DroppedExceptions");
            }
        }
    }

    private static bool HidesAnIf(ExpressionSyntax expression) => expression switch
    {
        AwaitExpressionSyntax { Expression: ParenthesizedExpressionSyntax inner } => BranchesOf(inner.Expression)
            .Any(static branch => branch is "Task.CompletedTask" or "ValueTask.CompletedTask" or "default"),
        AssignmentExpressionSyntax { Left: var target, Right: ConditionalExpressionSyntax choice }
            when expression.IsKind(SyntaxKind.SimpleAssignmentExpression) =>
            target.ToString() == "_" || BranchesOf(choice).Contains(target.ToString()),
        _ => false,
    };

    private static string[] BranchesOf(ExpressionSyntax expression) => expression switch
    {
        ConditionalExpressionSyntax choice => [choice.WhenTrue.ToString(), choice.WhenFalse.ToString()],
        BinaryExpressionSyntax { OperatorToken.Text: "??" } fallback => [fallback.Right.ToString()],
        _ => [],
    };

    private static bool DropsWithoutReason(SyntaxNode node) => node switch
    {
        CatchClauseSyntax { Block.Statements.Count: 0 } clause =>
            clause.Declaration?.Type.ToString() != nameof(OperationCanceledException) && !HasComment(clause),
        IdentifierNameSyntax { Identifier.Text: "IgnoreFailure" } =>
            !HasComment(node.Ancestors().First(static each => each is StatementSyntax or MemberDeclarationSyntax)),
        _ => false,
    };

    private static bool HasComment(SyntaxNode node) =>
        node.DescendantTrivia().Any(static trivia => trivia.IsKind(SyntaxKind.SingleLineCommentTrivia));
}
