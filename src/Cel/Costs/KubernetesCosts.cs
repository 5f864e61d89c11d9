using System.Text;
using static Keelson.Cel.Costs.CallCosts;

namespace Keelson.Cel.Costs;

/// <summary>
/// The costs that Kubernetes sets for its own libraries and for the functions of strings (apiserver,
/// pkg/cel/library/cost.go).
/// </summary>
internal static class KubernetesCosts
{
    private const int FormatPatternSizeMax = 128;

    /// <summary>Allows two checks in one expression, and not three.</summary>
    public static readonly CallCost AccessCheck = Fixed(350_000);

    public static readonly CallCost Selector = Of(
        static x => (SelectorCost(x[1].Size), null),
        static (x, _) => (long)SelectorCost(Estimate.Exactly(x[1].Size)).Max);

    public static readonly CallCost Parse = Reading(static _ => null) with { HoldsForDyn = true };

    public static readonly CallCost Rewrite = Reading(static size => size) with { HoldsForDyn = true };

    public static readonly CallCost ParseAndWrite = Of(static x => (x[0].Size * (2 * PerCharacter), null), TwoPasses);

    public static readonly CallCost Traversal =
        Of(EstimateTraversal, static (x, tracker) => TraversalCost(x[0], tracker));

    public static readonly CallCost Replace =
        Of(static x => (x[0].Size * (2 * PerCharacter), SizeReplaced(x)), TwoPasses);

    public static readonly CallCost Split = Of(
        static x => (x[0].Size * (2 * PerCharacter),
            new Estimate(0, x is [_, _, { Literal: { } limit }] ? unchecked((ulong)limit) : x[0].Size.Max)),
        TwoPasses);

    public static readonly CallCost Join = Of(EstimateJoin, static (x, tracker) => Pass(2 * SizeJoined(x, tracker)));

    public static readonly CallCost Find = Of(
        static x => (Matches.Estimate(x).Cost, x[0].Size with { Min = 0 }), Matches.Charge);

    public static readonly CallCost Validate = Of(
        static x => (x[1].Size * PerCharacter * (FormatPatternSizeMax * PerPatternCharacter), null),
        static (x, _) => x[0] is IPattern format ? Match(x[1].Size, format.PatternSize) : 1);

    /// <summary>Values of Kubernetes' libraries are compared at a fixed cost.</summary>
    public static readonly CallCost Equality = Of(
        static x => (x[0].Type.Name != x[1].Type.Name ? Shorter(x) : x[0].Type.Name switch
        {
            "kubernetes.NamedFormat" => new Estimate(1, 64) * PerCharacter,
            "kubernetes.URL" => new Estimate(1, x[1].KnownSize?.Max ?? 1) * PerCharacter,
            var name => IsOfLibrary(name) ? Estimate.One : Shorter(x),
        }, null),
        static (x, tracker) => x[0].Type.Kind == CelKind.Opaque && IsOfLibrary(x[0].Type.Name)
            ? 1
            : Comparison.Charge(x, tracker));

    /// <summary>A format, which costs as much as a regular expression.</summary>
    public interface IPattern
    {
        int PatternSize { get; }
    }

    /// <summary>
    /// The cost of checking whether a range contains an address or a range, which may have to be parsed first.
    /// </summary>
    public static CallCost Containment(bool ofRange, bool parses) => Of(
        x => (new Estimate(8, 32) * PerCharacter + (parses ? x[1].Size * PerCharacter : default)
            + (ofRange ? new Estimate(4, 16) * PerCharacter + Estimate.One : default), null),
        (x, _) => Pass(2 * x[0].Size) + (parses ? Pass(x[1].Size) : 0) + (ofRange ? Pass(x[0].Size) + 1 : 0));

    private static CallCost Of(Func<OperandSizes[], (Estimate, Estimate?)> estimate, CallCost.Charger charge) =>
        new(estimate, charge, HoldsForDyn: true);

    private static bool IsOfLibrary(string type) => type is "net.IP" or "net.CIDR" or "kubernetes.Quantity"
        or "kubernetes.Semver" || type.StartsWith("kubernetes.authorization.", StringComparison.Ordinal);

    private static long TwoPasses(ReadOnlySpan<CelValue> operands, CostTracker tracker) => Pass(2 * operands[0].Size);

    /// <summary>Every second character could begin a requirement, which allocates a list and a struct.</summary>
    private static Estimate SelectorCost(Estimate size) =>
        Estimate.Exactly(List) + size * PerCharacter + size * 0.5 * 50;

    private static (Estimate, Estimate?) EstimateTraversal(OperandSizes[] x) => (x[0].Type.Parameters switch
    {
        [] => x[0].Size * PerCharacter,
        [{ Kind: CelKind.String or CelKind.Bytes }, ..] => x[0].Size * (Estimate.One + x[0].ItemSize * PerCharacter),
        _ => x[0].Size,
    }, null);

    private static long TraversalCost(CelValue value, CostTracker tracker)
    {
        tracker.Descend();
        return value switch
        {
            CelString text => (long)(Encoding.UTF8.GetByteCount(text.Value) * PerCharacter),
            CelBytes bytes => (long)(bytes.Size * PerCharacter),
            CelList list => list.Items.Sum(item => TraversalCost(item, tracker)),
            CelMap map =>
                map.Keys.Sum(key => TraversalCost(key, tracker) + TraversalCost(map.Find(key) ?? key, tracker)),
            _ => 1,
        };
    }

    private static Estimate SizeReplaced(OperandSizes[] x)
    {
        (Estimate text, Estimate old, Estimate next) = (x[0].Size, x[1].Size, x[2].Size);
        (ulong countMax, ulong keptMax) = Replacements(text.Max, old.Min, next.Max <= old.Min);
        (ulong countMin, ulong keptMin) = Replacements(text.Min, old.Max, old.Max <= next.Min);
        return new Estimate(countMin, countMax) * next + new Estimate(keptMin, keptMax);

        static (ulong Count, ulong Kept) Replacements(ulong size, ulong oldSize, bool isBoundWithoutAny) =>
            oldSize == 0 ? (size == ulong.MaxValue ? size : size + 1, size)
            : isBoundWithoutAny ? (0, size)
            : (ulong.CreateSaturating(Math.Ceiling((double)size / oldSize)), 0);
    }

    private static (Estimate, Estimate?) EstimateJoin(OperandSizes[] x)
    {
        Estimate count = x[0].Size;
        Estimate size = x[0].Type.Parameters.Length > 0 ? count * x[0].ItemSize : default;
        size += x.Length > 1
            ? x[1].Size * new Estimate(Math.Max(count.Min, 1) - 1, Math.Max(count.Max, 1) - 1)
            : default;
        return (size * PerCharacter, size);
    }

    private static long SizeJoined(ReadOnlySpan<CelValue> x, CostTracker tracker)
    {
        tracker.AllocateItems(x[0].Size);
        return x[0] is CelList list && list.Items.All(static item => item is CelString) && x is [_] or [_, CelString]
            ? list.Items.Sum(static item => item.Size) + (x.Length > 1 ? x[1].Size * Math.Max(list.Count - 1, 0) : 0)
            : 1;
    }
}
