namespace Keelson.Cel.Values;

/// <summary>There are two instances, so they can be compared by reference.</summary>
internal sealed class CelBool : CelValue
{
    public static readonly CelBool True = new(true);
    public static readonly CelBool False = new(false);

    private CelBool(bool value) => Value = value;

    public bool Value { get; }

    public override CelType Type => CelType.Bool;

    public override bool IsZero => !Value;

    public static CelBool Of(bool value) => value ? True : False;

    public override bool IsEqualTo(CelValue other, CostTracker tracker) => other == this;

    public override string ToString() => Value ? "true" : "false";
}
