namespace Keelson.Cel.Values;

internal sealed class CelNull : CelValue
{
    public static readonly CelNull Instance = new();

    private CelNull()
    {
    }

    public override CelType Type => CelType.Null;

    public override bool IsZero => true;

    public override bool IsEqualTo(CelValue other, CostTracker tracker) => other is CelNull;

    public override string ToString() => "null";
}
