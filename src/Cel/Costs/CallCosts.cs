namespace Keelson.Cel.Costs;

/// <summary>
/// The costs of CEL's own functions and extensions (cel-go: checker/cost.go, interpreter/runtimecost.go).
/// </summary>
internal static class CallCosts
{
    public const double PerCharacter = 0.1;
    public const double PerPatternCharacter = 0.25;
    public const int List = 10;
    public const int Map = 30;
    public const int Struct = 40;

    public static readonly CallCost Unit = Fixed(1);

    public static readonly CallCost Comparison = new(
        static x => (Shorter(x), null), static (x, _) => Pass(Math.Min(x[0].Size, x[1].Size)));

    public static readonly CallCost JoinTexts = new(
        static x => ((x[0].Size + x[1].Size) * PerCharacter, x[0].Size + x[1].Size),
        static (x, _) => Pass(x[0].Size + x[1].Size));

    public static readonly CallCost JoinLists =
        Unit with { Estimate = static x => (Estimate.One, x[0].Size + x[1].Size) };

    public static readonly CallCost InList = new(static x => (x[1].Size * 1.0, null), static (x, _) => x[1].Size);

    public static readonly CallCost Format = Reading(static _ => null);

    public static readonly CallCost ToBytes = Reading(static size => size with { Max = unchecked(size.Max * 4) });

    public static readonly CallCost FromBytes = Reading(static size => size with { Min = size.Min / 4 });

    public static readonly CallCost Quote =
        Reading(static size => new Estimate(size.Min + 2, unchecked(size.Max * 2 + 2)));

    public static readonly CallCost Affix = Format with { Estimate = static x => (x[1].Size * PerCharacter, null) };

    public static readonly CallCost Contains = new(
        static x => (x[0].Size * PerCharacter * (x[1].Size * PerCharacter), null),
        static (x, _) => Pass(x[0].Size) * Pass(x[1].Size));

    public static readonly CallCost Matches = new(
        static x => ((x[0].Size + Estimate.One) * PerCharacter * (x[1].Size * PerPatternCharacter), null),
        static (x, _) => Match(x[0].Size, x[1].Size));

    public static readonly CallCost Slice = new(
        static x => NewList(Exactly(unchecked(Count(x[2], x[0].Size.Max) - Count(x[1], 0))), 1),
        static (x, _) => NewList(
            x is [CelList list, CelInt from, CelInt to] && from.Value >= 0 && from.Value <= to.Value
                && to.Value <= list.Count ? to.Value - from.Value : 1));

    public static readonly CallCost Range = new(
        static x => NewList(Exactly(Count(x[0], ulong.MaxValue)), 1),
        static (x, _) => NewList(x[0] is CelInt count ? Math.Max(count.Value, 0) : 1));

    public static readonly CallCost Reverse =
        new(static x => NewList(x[0].Size, 1), static (x, _) => NewList(x[0].Size));

    public static readonly CallCost Flatten = new(
        static x => NewList(x[0].Size, x.Length == 1 ? 1 : Count(x[1], ulong.MaxValue)),
        static (x, _) => NewList((double)x[0].Size * (x is [_, CelInt depth] ? Math.Max(depth.Value, 0) : 1)));

    public static CallCost Fixed(long cost) =>
        new(_ => (Estimate.Exactly(cost), null), (_, _) => cost, HoldsForDyn: true);

    /// <summary>The cost of one pass over a text.</summary>
    public static long Pass(long size) => (long)Math.Ceiling(size * PerCharacter);

    public static long Match(long size, long patternSize) =>
        Pass(size + 1) * (long)Math.Ceiling(patternSize * PerPatternCharacter);

    /// <summary>The cost of reading the first operand once.</summary>
    public static CallCost Reading(Func<Estimate, Estimate?> resultSize) =>
        new(x => (x[0].Size * PerCharacter, resultSize(x[0].Size)), static (x, _) => Pass(x[0].Size));

    public static CallCost Sets(int passes) => new(
        x => (x[0].Size * x[1].Size * passes + Estimate.One, null), (x, _) => 1 + x[0].Size * x[1].Size * passes);

    /// <summary>The cost of comparing all pairs of items of the last operand.</summary>
    public static CallCost Pairs(bool ofTexts) => new(
        x => NewList(x[^1].Size * x[^1].Size, ofTexts ? 2 + PerCharacter : 2),
        static (x, _) => NewList(x[^1].Size * x[^1].Size
            * (x[^1] is CelList { Count: > 0 } list && list[0] is CelString or CelBytes ? 2 + PerCharacter : 2)));

    public static Estimate Shorter(OperandSizes[] operands)
    {
        ulong max = Math.Min(operands[0].Size.Max, operands[1].Size.Max);
        return new Estimate(Math.Min(max, 1), max) * PerCharacter;
    }

    private static Estimate Exactly(ulong size) => new(size, size);

    private static ulong Count(OperandSizes operand, ulong otherwise) =>
        operand.Literal is { } value ? (ulong)Math.Max(value, 0) : otherwise;

    private static (Estimate, Estimate?) NewList(Estimate size, double factor) =>
        (size * factor + Estimate.Exactly(List + 1), size);

    private static long NewList(double cost) => (long)Math.Min(cost, long.MaxValue / 4) + List + 1;
}
