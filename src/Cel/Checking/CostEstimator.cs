using System.Runtime.CompilerServices;
using Keelson.Cel.Costs;
using Keelson.Cel.Functions;
using Keelson.Cel.Syntax;

namespace Keelson.Cel.Checking;

/// <summary>
/// The minimum and maximum cost of an expression, exactly as cel-go estimates it (checker/cost.go): a definition that
/// Kubernetes accepts must not be refused here.
/// </summary>
/// <param name="sizeAt">
/// The size of what a path leads to, such as self, containers, @items, name; other steps are @keys, @values and
/// @indices. Null if it is not known.
/// </param>
internal sealed class CostEstimator(Func<string[], Estimate?> sizeAt)
{
    private readonly Dictionary<int, Facts> _locals = [];

    public Estimate CostOf(Expr root) => Visit(root).Cost;

    private static bool IsScalar(CelType type) => type.Content is { } content
        ? IsScalar(content)
        : type.Kind is CelKind.Bool or CelKind.Int or CelKind.Uint or CelKind.Double or CelKind.Duration
            or CelKind.Timestamp;

    private static Estimate Sum(IEnumerable<Facts> parts) =>
        parts.Aggregate(default(Estimate), static (sum, part) => sum + part.Cost);

    private static Estimate Widest(IEnumerable<Facts> parts) =>
        parts.Select(static part => part.Size ?? Estimate.Unknown).DefaultIfEmpty()
            .Aggregate(static (all, size) => all.Union(size));

    private Estimate? SizeAt(string[] path) => path.Length == 0 ? null : sizeAt(path);

    private Facts Visit(Expr node)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        Facts facts = node switch
        {
            Expr.Literal literal => new Facts(default, [], Estimate.Exactly(literal.Value.Size)),
            Expr.Identifier { Slot: >= 0 } local => VisitLocal(local),
            Expr.Identifier variable => new Facts(Estimate.One, [variable.Name]),
            Expr.Selection selection => VisitSelection(selection),
            Expr.Call call => VisitCall(call),
            Expr.Comprehension loop => VisitLoop(loop),
            _ => VisitAggregate(node),
        };
        return facts.Size is null ? facts with { Size = SizeOf(facts.Path, node.Type) } : facts;
    }

    private Estimate? SizeOf(string[] path, CelType type) => SizeAt(path) ?? (IsScalar(type) ? Estimate.One : null);

    private Facts VisitLocal(Expr.Identifier name)
    {
        Facts local = _locals[name.Slot];
        return local with { Cost = Estimate.One, Size = SizeOf(local.Path, name.Type) ?? local.Size };
    }

    private Facts VisitSelection(Expr.Selection selection)
    {
        Facts operand = Visit(selection.Operand);
        return selection.IsTest ? new Facts(operand.Cost, []) : new Facts(
            operand.Cost + (selection.Operand.Type.Kind is CelKind.Map or CelKind.Object ? Estimate.One : default),
            [.. operand.Path, selection.Field.Value]);
    }

    private Facts VisitAggregate(Expr literal)
    {
        Facts[] parts = [.. literal.Parts.Select(Visit)];
        return literal is Expr.ListLiteral
            ? new Facts(
                Sum(parts) + Estimate.Exactly(CallCosts.List), [], Estimate.Exactly(parts.Length),
                new Entries(CelKind.List, Estimate.One, Widest(parts)))
            : new Facts(
                Sum(parts) + Estimate.Exactly(CallCosts.Map), [], Estimate.Exactly(parts.Length / 2),
                new Entries(
                    CelKind.Map, Widest(parts.Where(static (_, index) => index % 2 == 0)),
                    Widest(parts.Where(static (_, index) => index % 2 == 1))));
    }

    private Facts VisitCall(Expr.Call call)
    {
        Facts[] parts = [.. call.Parts.Select(Visit)];
        return call.Function switch
        {
            "dyn" => parts[0] with { Cost = parts[0].Cost + Estimate.One, Path = [] },
            "_&&_" or "_||_" => new Facts(Sum(parts) with { Min = parts[0].Cost.Min }, []),
            "_?_:_" => new Facts(
                parts[0].Cost + parts[1].Cost.Union(parts[2].Cost), [], Widest(parts[1..]),
                parts[1].Entries?.Union(parts[2].Entries)),
            _ => VisitOverloads(call, parts),
        };
    }

    private Facts VisitOverloads(Expr.Call call, Facts[] parts)
    {
        OperandSizes[] operands = [.. call.Parts.Zip(parts, Describe)];
        var result = new Facts(Estimate.Nothing, []);
        foreach (Overload overload in call.Overloads)
        {
            (Estimate cost, Estimate? size) = overload.Cost.Estimate(operands);
            result = result with
            {
                Cost = result.Cost.Union(cost),
                Size = size?.Union(result.Size ?? size.Value) ?? result.Size,
            };
            if (call.Function == "_[_]" && overload.Signature[0].Kind is CelKind.List or CelKind.Map)
            {
                string step = overload.Signature[0].Kind == CelKind.List ? "@items" : "@values";
                result = result with { Size = parts[0].Entries?.Value, Path = [.. parts[0].Path, step] };
            }
            else if (call.Function == "_+_" && size is not null)
            {
                result = result with { Entries = parts[0].Entries?.Union(parts[1].Entries) };
            }

            result = result with { Size = result.Size ?? SizeOf(result.Path, call.Type) };
        }

        return result with { Cost = result.Cost + Sum(parts) };
    }

    private OperandSizes Describe(Expr operand, Facts facts) => new(
        operand.Type, facts.Size,
        (facts.Path.Length > 0 && operand.Type.Parameters.Length > 0 ? SizeAt([.. facts.Path, "@items"]) : null)
            ?? Estimate.Unknown,
        operand is Expr.Literal { Value: CelInt number } ? number.Value : null);

    private Facts VisitLoop(Expr.Comprehension loop)
    {
        Facts range = Visit(loop.Range);
        Facts start = _locals[loop.Slot] = Visit(loop.Start);
        if (loop.Variables.Length == 0)
        {
            Facts bound = Visit(loop.Result);
            return bound with { Cost = range.Cost + start.Cost + bound.Cost, Path = [] };
        }

        bool isList = (range.Entries?.Kind ?? loop.Range.Type.Kind) == CelKind.List;
        var key = new Facts(default, [.. range.Path, isList ? "@indices" : "@keys"], range.Entries?.Key);
        var value = new Facts(default, [.. range.Path, isList ? "@items" : "@values"], range.Entries?.Value);
        _locals[loop.Slot + 1] = isList && loop.Variables.Length == 1 ? value : key;
        _locals[loop.Slot + 2] = value;
        Estimate condition = Visit(loop.Condition).Cost;
        Facts step = Visit(loop.Step);
        Estimate count = range.Size ?? Estimate.Unknown;
        Estimate cost = range.Cost + start.Cost + Visit(loop.Result).Cost + count * (condition + step.Cost);
        return loop.Start is Expr.Literal ? new Facts(cost, [], start.Size) : new Facts(cost, [], count, step.Entries);
    }

    /// <summary>The sizes of the parts of a list or a map that the expression makes.</summary>
    private sealed record Entries(CelKind Kind, Estimate Key, Estimate Value)
    {
        public Entries? Union(Entries? other) =>
            other is null ? null : new Entries(Kind, Key.Union(other.Key), Value.Union(other.Value));
    }

    private sealed record Facts(Estimate Cost, string[] Path, Estimate? Size = null, Entries? Entries = null);
}
