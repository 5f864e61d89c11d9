namespace Keelson.Cel.Values;

/// <summary>A type as a value: what type(1) and int give.</summary>
internal sealed class CelTypeValue(CelType value) : CelValue
{
    public CelType Value => value;

    public override CelType Type => CelType.Type;

    public override bool IsEqualTo(CelValue other, CostTracker tracker) =>
        other is CelTypeValue type && type.Value.Name == value.Name;

    public override string ToString() => value.Name;
}
