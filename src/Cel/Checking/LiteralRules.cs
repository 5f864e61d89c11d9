using System.Runtime.CompilerServices;
using Keelson.Cel.Functions;
using Keelson.Cel.Syntax;
using Keelson.Objects.Rules;

namespace Keelson.Cel.Checking;

/// <summary>
/// Mistakes in the literals of a well-typed expression, which Kubernetes refuses (cel-go, cel/validator.go).
/// </summary>
internal static class LiteralRules
{
    /// <param name="node">Checked.</param>
    /// <param name="errors">Receives the mistakes.</param>
    /// <param name="mayMix">Below a call of format, lists and maps may have parts of different types.</param>
    public static void Check(Expr node, SourceErrors errors, bool mayMix = false)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        switch (node)
        {
            case Expr.ListLiteral list when !mayMix:
                CheckSameTypes(list, list.Optional, 1, errors);
                break;
            case Expr.MapLiteral map when !mayMix:
                CheckSameTypes(map, map.Optional, 2, errors);
                break;
            case Expr.Call
            {
                Function: "format", Parts: [Expr.Literal { Value: CelString text }, Expr.ListLiteral list],
            }:
                CheckFormat(node, text.Value, list.Parts, errors);
                break;
            case Expr.Call call when call.Parts.ElementAtOrDefault(call.IsMember ? 1 : 0) is Expr.Literal literal
                && !IsValid(call.Function, literal.Value):
                errors.Add(literal.Offset, $"invalid {call.Function} argument");
                break;
        }

        foreach (Expr part in node.Parts)
        {
            Check(part, errors, mayMix || node is Expr.Call { Function: "format" });
        }
    }

    private static bool IsValid(string function, CelValue argument) => function switch
    {
        "duration" => Conversions.ToDuration(argument) is not CelError,
        "timestamp" => Conversions.ToTimestamp(argument) is not CelError,
        "matches" => argument is not CelString pattern || Re2.TryParse(pattern.Value, out _, out _),
        _ => true,
    };

    private static void CheckSameTypes(Expr literal, bool[] optional, int kinds, SourceErrors errors)
    {
        for (int index = kinds; index < literal.Parts.Length; index++)
        {
            if (!TypeAt(index % kinds).IsSameAs(TypeAt(index)))
            {
                errors.Add(
                    literal.Parts[index].Offset,
                    $"expected type '{TypeAt(index % kinds)}' but found '{TypeAt(index)}'");
                if (literal is Expr.ListLiteral)
                {
                    return;
                }
            }
        }

        CelType TypeAt(int index) =>
            (optional[index] ? literal.Parts[index].Type.Content : null) ?? literal.Parts[index].Type;
    }

    private static void CheckFormat(Expr call, string format, Expr[] arguments, SourceErrors errors)
    {
        int used = 0;
        Expr culprit = call;
        CelValue result = StringFormat.Expand(format, arguments.Length, (clause, index) =>
        {
            used++;
            if (FindMismatch(clause.Letter, arguments[index]) is not { } mismatch)
            {
                return CelString.Empty;
            }

            culprit = mismatch;
            return StringFormat.TypeError(clause.Letter, mismatch.Type);
        });
        if (result is CelError error)
        {
            errors.Add(culprit.Offset, error.Message);
        }
        else if (used < arguments.Length)
        {
            errors.Add(
                call.Offset, $"too many arguments supplied to string.format (expected {used}, got {arguments.Length})");
        }
    }

    private static Expr? FindMismatch(char clause, Expr argument) =>
        argument.Type.Kind != CelKind.Dyn && !StringFormat.Takes(clause, argument.Type.Kind) ? argument
        : argument is Expr.ListLiteral or Expr.MapLiteral
            ? argument.Parts.Select(part => FindMismatch(clause, part)).FirstOrDefault(static part => part is not null)
            : null;
}
