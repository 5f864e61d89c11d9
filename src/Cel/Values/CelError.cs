namespace Keelson.Cel.Values;

internal sealed class CelError(string message, CelErrorKind kind = CelErrorKind.Other) : CelValue
{
    public static readonly CelError NoOverload = new("no such overload", CelErrorKind.NoOverload);
    public static readonly CelError IntegerOverflow = new("integer overflow");
    public static readonly CelError UnsignedOverflow = new("unsigned integer overflow");

    public string Message => message;

    public CelErrorKind Kind => kind;

    public override CelType Type => CelType.Error;

    /// <summary>For a value of a type that cannot be used: itself if it is an error.</summary>
    public static CelError For(CelValue value) => value as CelError ?? NoOverload;

    public static CelError NoOverloadOf(string call) => new($"no such overload: {call}", CelErrorKind.NoOverload);

    public override bool IsEqualTo(CelValue other, CostTracker tracker) => false;

    public override string ToString() => message;
}

internal enum CelErrorKind
{
    Other,
    NoOverload,
    NotCompiled,
    OverBudget,
}
