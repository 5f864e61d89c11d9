namespace Keelson.Cel.Values;

internal sealed class CelOptional(CelValue? value) : CelValue
{
    public static readonly CelOptional None = new(null);

    public CelValue? Value => value;

    public override CelType Type => CelType.AnyOptional;

    /// <summary>The value inside all optionals, or the innermost empty one.</summary>
    public CelValue Innermost { get; } = value is CelOptional inner ? inner.Innermost : value ?? CelNull.Instance;

    public override long Size => Innermost.Size;

    public override bool IsEqualTo(CelValue other, CostTracker tracker)
    {
        tracker.Descend();
        return other is CelOptional optional
            && (value is null || optional.Value is null
                ? value == optional.Value
                : value.IsEqualTo(optional.Value, tracker));
    }

    public override string ToString() => value is null ? "optional.none()" : "optional(...)";
}
