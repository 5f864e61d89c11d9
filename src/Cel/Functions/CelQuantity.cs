using Keelson.Cel.Costs;
using Keelson.Objects;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>quantity('1Gi') and its functions (apiserver, pkg/cel/library/quantity.go).</summary>
/// <param name="isInteger">
/// Kubernetes would hold the value in an int64 without decimals, as it does 1k but not 1000m.
/// </param>
internal sealed class CelQuantity(Quantity value, bool isInteger) : CelValue
{
    public static readonly T Self = T.Object("kubernetes.Quantity");

    public override T Type => Self;

    private Quantity Value => value;

    private bool IsInteger => isInteger && Quantity.Of(value.Value) == value;

    public static IEnumerable<Overload> Functions() =>
    [
        Global("quantity", [T.String, Self], static x => Parse(x.Text(0)), KubernetesCosts.Parse),
        Global("isQuantity", [T.String, T.Bool], static x => CelBool.Of(Parse(x.Text(0)) is not CelError),
            KubernetesCosts.Parse),
        Global("sign", [Self, T.Int], static x => new CelInt(x.As<CelQuantity>(0).Value.CompareTo(default))),
        Member("isGreaterThan", [Self, Self, T.Bool], static x => CelBool.Of(Compare(x) > 0)),
        Member("isLessThan", [Self, Self, T.Bool], static x => CelBool.Of(Compare(x) < 0)),
        Member("compareTo", [Self, Self, T.Int], static x => new CelInt(Compare(x))),
        Member("asApproximateFloat", [Self, T.Double],
            static x => new CelDouble(x.As<CelQuantity>(0).Value.ToDouble())),
        Member("isInteger", [Self, T.Bool], static x => CelBool.Of(x.As<CelQuantity>(0).IsInteger)),
        Member("asInteger", [Self, T.Int], static x => x.As<CelQuantity>(0) is { IsInteger: true } amount
            ? new CelInt(amount.Value.Value)
            : new CelError("cannot convert value to integer")),
        Member("add", [Self, Self, Self], static x => Combine(x, Quantity.Add)),
        Member("add", [Self, T.Int, Self], static x => Combine(x, Quantity.Add)),
        Member("sub", [Self, Self, Self], static x => Combine(x, Quantity.Subtract)),
        Member("sub", [Self, T.Int, Self], static x => Combine(x, Quantity.Subtract)),
    ];

    public override bool IsEqualTo(CelValue other, CostTracker tracker) =>
        other is CelQuantity amount && amount.Value == value;

    private static int Compare(Operands x) => x.As<CelQuantity>(0).Value.CompareTo(x.As<CelQuantity>(1).Value);

    private static CelQuantity Combine(Operands x, Func<Quantity, Quantity, Quantity> combine)
    {
        CelQuantity left = x.As<CelQuantity>(0);
        CelQuantity right = x[1] as CelQuantity ?? new CelQuantity(Quantity.Of(x.Int(1)), true);
        return new CelQuantity(
            combine(left.Value, right.Value),
            right.Value.IsZero ? left.IsInteger : right.IsInteger && (left.IsInteger || left.Value.IsZero));
    }

    public static CelValue Parse(string text) => QuantityText.TryParse(text, out Quantity value, out string error)
        ? new CelQuantity(value, IsWrittenAsInteger(text.AsSpan().TrimStart("+-").TrimStart('0')))
        : new CelError(error);

    /// <summary>The conditions of the fast path in ParseQuantity (apimachinery, api/resource/quantity.go).</summary>
    private static bool IsWrittenAsInteger(ReadOnlySpan<char> text)
    {
        ReadOnlySpan<char> suffix = text.TrimStart("0123456789.");
        ReadOnlySpan<char> number = text[..^suffix.Length];
        int whole = number.Contains('.') ? number.IndexOf('.') : number.Length;
        int decimals = Math.Max(number.Length - whole - 1, 0);
        if (suffix is [var unit, 'i'])
        {
            return decimals == 0
                && Math.Max(whole, 1) + 3 * ("KMGTPE".IndexOf(unit, StringComparison.Ordinal) + 1) < 15;
        }

        int exponent = suffix.IsEmpty ? 0
            : suffix is [var letter] ? 3 * ("num kMGTPE".IndexOf(letter, StringComparison.Ordinal) - 3)
            : int.TryParse(suffix[1..], CultureInfo.InvariantCulture, out int written) ? written : -1;
        return Math.Max(whole, 1) + decimals <= 18 && exponent >= decimals;
    }
}
