namespace Keelson.Cel.Values;

internal sealed class CelUint(ulong value) : CelValue
{
    public ulong Value => value;

    public override CelType Type => CelType.Uint;

    public override bool IsZero => value == 0;

    public static CelValue Checked(Int128 value) =>
        value < 0 || value > ulong.MaxValue ? CelError.UnsignedOverflow : new CelUint((ulong)value);

    public override bool IsEqualTo(CelValue other, CostTracker tracker) => ValueOrder.CompareNumbers(this, other) == 0;

    public override string ToString() => value.ToString(CultureInfo.InvariantCulture);
}
