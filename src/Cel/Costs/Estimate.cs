namespace Keelson.Cel.Costs;

/// <summary>The bounds of a size or a cost. Sums and products saturate instead of overflowing.</summary>
internal readonly record struct Estimate(ulong Min, ulong Max)
{
    public static readonly Estimate Unknown = new(0, ulong.MaxValue);
    public static readonly Estimate One = new(1, 1);

    /// <summary>The identity element for unions.</summary>
    public static readonly Estimate Nothing = new(ulong.MaxValue, 0);

    public static Estimate operator +(Estimate left, Estimate right) => new(
        ulong.CreateSaturating((UInt128)left.Min + right.Min), ulong.CreateSaturating((UInt128)left.Max + right.Max));

    public static Estimate operator *(Estimate left, Estimate right) => new(
        ulong.CreateSaturating((UInt128)left.Min * right.Min), ulong.CreateSaturating((UInt128)left.Max * right.Max));

    /// <summary>Rounded up.</summary>
    public static Estimate operator *(Estimate size, double factor) => new(
        ulong.CreateSaturating(Math.Ceiling(size.Min * factor)),
        ulong.CreateSaturating(Math.Ceiling(size.Max * factor)));

    public static Estimate Exactly(long value) => new((ulong)value, (ulong)value);

    public Estimate Union(Estimate other) => new(Math.Min(Min, other.Min), Math.Max(Max, other.Max));
}
