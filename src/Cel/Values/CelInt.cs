namespace Keelson.Cel.Values;

internal sealed class CelInt(long value) : CelValue
{
    public long Value => value;

    public override CelType Type => CelType.Int;

    public override bool IsZero => value == 0;

    public static CelValue Checked(Int128 value) =>
        value < long.MinValue || value > long.MaxValue ? CelError.IntegerOverflow : new CelInt((long)value);

    public override bool IsEqualTo(CelValue other, CostTracker tracker) => ValueOrder.CompareNumbers(this, other) == 0;

    public override string ToString() => value.ToString(CultureInfo.InvariantCulture);
}
