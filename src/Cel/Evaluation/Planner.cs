using System.Runtime.CompilerServices;
using Keelson.Cel.Costs;
using Keelson.Cel.Syntax;
using Keelson.Objects.Rules;

namespace Keelson.Cel.Evaluation;

/// <summary>
/// Precomputes what does not depend on variables. It folds exactly what cel-go folds (interpreter/decorators.go), since
/// those parts then cost nothing at run time.
/// </summary>
internal static class Planner
{
    /// <summary>Enough to convert the string literals of an expression a few times.</summary>
    private const long WorkMax = 1_000_000;

    /// <returns>Why the expression can never be evaluated; null if it can.</returns>
    public static string? Plan(Expr node)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        foreach (Expr part in node.Parts)
        {
            if (Plan(part) is { } failure)
            {
                return failure;
            }
        }

        bool isFoldable = node is Expr.ListLiteral or Expr.MapLiteral or Expr.Call
        {
            Function: "bool" or "bytes" or "double" or "duration" or "dyn" or "int" or "string" or "timestamp" or "type"
            or "uint",
        };
        if (isFoldable && node.Parts.All(static part => part.Constant is not null))
        {
            node.Constant = new Evaluator(new CelBindings(), 0, new CostTracker(long.MaxValue, WorkMax)).Evaluate(node);
            return node is Expr.Call && node.Constant is CelError error ? error.Message : null;
        }

        return node is Expr.Call call ? PlanCall(call) : null;
    }

    private static string? PlanCall(Expr.Call call)
    {
        call.Form = call.Function switch
        {
            "_&&_" => CallForm.And,
            "_||_" => CallForm.Or,
            "_?_:_" => CallForm.Conditional,
            "@not_strictly_false" => CallForm.NotStrictlyFalse,
            "_[_]" => CallForm.Index,
            "_[?_]" or "_?._" => CallForm.OptionalIndex,
            "or" => CallForm.OptionalOr,
            "orValue" => CallForm.OptionalOrValue,
            _ => CallForm.Strict,
        };
        if (call is { Function: "matches" or "find" or "findAll", Parts: [_, { Constant: CelString pattern }, ..] })
        {
            call.Prepared = Re2.TryParse(pattern.Value, out Re2? expression, out string error) ? expression : null;
            return expression is null ? error : null;
        }

        if (call is { Overloads: [var only], Parts: [_, { Constant: CelList list }] } && only.Cost == CallCosts.InList
            && list.Items.All(static item => item.Type.Kind is >= CelKind.Bool and <= CelKind.String))
        {
            call.Form = CallForm.InConstants;
            call.Prepared = list.Items.ToHashSet(KeyEquality.Instance);
            call.Constant = list.Count == 0 ? CelBool.False : null;
        }

        return null;
    }
}
