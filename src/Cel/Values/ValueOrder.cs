namespace Keelson.Cel.Values;

/// <summary>CEL's &lt; and &gt;.</summary>
internal static class ValueOrder
{
    public static bool IsOrdered(CelValue value) => value.Type.Kind is >= CelKind.Bool and <= CelKind.Timestamp;

    /// <returns>Null for values without an order between them, NaN among them.</returns>
    public static int? Compare(CelValue left, CelValue right) => (left, right) switch
    {
        (CelString a, CelString b) => CompareTexts(a.Value, b.Value),
        (CelBool a, CelBool b) => a.Value.CompareTo(b.Value),
        (CelBytes a, CelBytes b) => a.Value.AsSpan().SequenceCompareTo(b.Value),
        (CelDuration a, CelDuration b) => a.Nanoseconds.CompareTo(b.Nanoseconds),
        (CelTimestamp a, CelTimestamp b) => a.Nanoseconds.CompareTo(b.Nanoseconds),
        _ => CompareNumbers(left, right),
    };

    /// <summary>An integer is rounded to be compared with a double (cel-go, common/types/compare.go).</summary>
    public static int? CompareNumbers(CelValue left, CelValue right) => (left, right) switch
    {
        (CelInt a, CelInt b) => a.Value.CompareTo(b.Value),
        (CelUint a, CelUint b) => a.Value.CompareTo(b.Value),
        (CelInt a, CelUint b) => ((Int128)a.Value).CompareTo(b.Value),
        (CelUint a, CelInt b) => ((Int128)a.Value).CompareTo(b.Value),
        _ => (Rounded(left), Rounded(right)) is (not double.NaN and var a, not double.NaN and var b)
            ? a.CompareTo(b)
            : null,
    };

    /// <summary>By code points, which puts surrogates after all other units.</summary>
    public static int CompareTexts(string left, string right)
    {
        int same = left.AsSpan().CommonPrefixLength(right);
        return same == left.Length || same == right.Length
            ? left.Length.CompareTo(right.Length)
            : Rank(left[same]).CompareTo(Rank(right[same]));

        static int Rank(char unit) => char.IsSurrogate(unit) ? unit + 0x10000 : unit;
    }

    private static double Rounded(CelValue value) => value switch
    {
        CelDouble number => number.Value,
        CelInt number => number.Value,
        CelUint number => number.Value,
        _ => double.NaN,
    };
}
