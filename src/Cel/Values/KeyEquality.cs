namespace Keelson.Cel.Values;

/// <summary>For keys of maps: scalars by value, 1 like 1u and 1.0; all others by reference.</summary>
internal sealed class KeyEquality : IEqualityComparer<CelValue>
{
    public static readonly KeyEquality Instance = new();

    public bool Equals(CelValue? x, CelValue? y) =>
        x == y || (x is not null && y is not null && ValueOrder.Compare(x, y) == 0);

    // Numbers are hashed as text, whose hashes are randomized: an attacker could choose numbers whose own hashes
    // collide.
    public int GetHashCode(CelValue obj) => obj switch
    {
        CelString or CelInt or CelUint or CelBytes or CelDuration => Hash(obj.ToString()),
        CelDouble number => Hash(double.IsFinite(number.Value) ? CelDouble.FormatFixed(number.Value + 0.0) : ""),
        CelTimestamp time => Hash(time.Nanoseconds.ToString(CultureInfo.InvariantCulture)),
        _ => obj.GetHashCode(),
    };

    private static int Hash(string? text) => StringComparer.Ordinal.GetHashCode(text ?? "");
}
