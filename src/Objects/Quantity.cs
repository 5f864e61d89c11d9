using System.Diagnostics.CodeAnalysis;

namespace Keelson.Objects;

/// <summary>
/// An amount of a resource, exact to a billionth: 500m, 1.5Gi, 2e3. Equality does not depend on the notation
/// (apimachinery, api/resource/quantity.go).
/// </summary>
/// <remarks>
/// Kubernetes has no upper bound; here it is 10^29, for sums too.
/// </remarks>
public readonly partial struct Quantity : IEquatable<Quantity>, IComparable<Quantity>
{
    private const int NanoDigits = 9;

    private static readonly Int128 One = 1_000_000_000;

    /// <summary>The largest integer that <see cref="Parse"/> takes, in billionths. Sums saturate at it.</summary>
    private static readonly Int128 NanosMax = Int128.Parse(new string('9', 29), CultureInfo.InvariantCulture) * One;

    private readonly Int128 _nanos;

    private Quantity(Int128 nanos, QuantityFormat format)
    {
        _nanos = nanos;
        Format = format;
    }

    public QuantityFormat Format { get; }

    public static Quantity Of(long value, QuantityFormat format = QuantityFormat.DecimalSI) =>
        new(value * One, format);

    /// <summary>An amount in thousandths: 1500 is 1.5.</summary>
    public static Quantity OfMilli(long value, QuantityFormat format) => new(value * (One / 1000), format);

    /// <summary>Rounded up, as in Kubernetes, and clamped to the range of long.</summary>
    public long Value => DivideUp(_nanos, One);

    /// <summary>The value in thousandths.</summary>
    public long MilliValue => DivideUp(_nanos, One / 1000);

    public bool IsZero => _nanos == 0;

    /// <summary>The value is an integer.</summary>
    public bool IsWhole => _nanos % One == 0;

    public static bool operator ==(Quantity left, Quantity right) => left.Equals(right);

    public static bool operator !=(Quantity left, Quantity right) => !left.Equals(right);

    public static bool operator <(Quantity left, Quantity right) => left._nanos < right._nanos;

    public static bool operator >(Quantity left, Quantity right) => left._nanos > right._nanos;

    public static bool operator <=(Quantity left, Quantity right) => left._nanos <= right._nanos;

    public static bool operator >=(Quantity left, Quantity right) => left._nanos >= right._nanos;

    /// <summary>The result has the format of the left operand.</summary>
    public static Quantity operator +(Quantity left, Quantity right) =>
        new(Sum(left._nanos, right._nanos), left.Format);

    /// <inheritdoc cref="op_Addition"/>
    public static Quantity operator -(Quantity left, Quantity right) =>
        new(Sum(left._nanos, -right._nanos), left.Format);

    public static Quantity Add(Quantity left, Quantity right) => left + right;

    public static Quantity Subtract(Quantity left, Quantity right) => left - right;

    /// <exception cref="FormatException">The text is no quantity; the message is Kubernetes'.</exception>
    public static Quantity Parse(string text) => QuantityText.TryParse(text, out Quantity value, out string error)
        ? value
        : throw new FormatException(error);

    /// <summary>Rounds fractions of a thousandth away from zero.</summary>
    public Quantity RoundUpToMilli()
    {
        Int128 milli = One / 1000;
        Int128 rest = _nanos % milli;
        return rest == 0 ? this
            : new Quantity(Sum(_nanos - rest, rest > 0 ? milli : -milli), Format);
    }

    /// <summary>Approximate; for ratios.</summary>
    public double ToDouble() => (double)_nanos / (double)One;

    public int CompareTo(Quantity other) => _nanos.CompareTo(other._nanos);

    public bool Equals(Quantity other) => _nanos == other._nanos;

    public override bool Equals([NotNullWhen(true)] object? obj) => obj is Quantity other && Equals(other);

    public override int GetHashCode() => unchecked((int)(ulong)_nanos * 397 ^ (int)(ulong)(_nanos >> 64));

    /// <summary>The canonical form: an integer with the largest suffix that allows one.</summary>
    public override string ToString() => QuantityText.Write(_nanos, NanoDigits, Format);

    internal static Quantity OfNanos(Int128 nanos, QuantityFormat format) => new(nanos, format);

    private static Int128 Sum(Int128 left, Int128 right) =>
        right > 0 && left > NanosMax - right ? NanosMax
        : right < 0 && left < -NanosMax - right ? -NanosMax
        : left + right;

    private static long DivideUp(Int128 value, Int128 unit)
    {
        (Int128 whole, Int128 rest) = Int128.DivRem(value, unit);
        return (long)Int128.Clamp(rest > 0 ? whole + 1 : whole, long.MinValue, long.MaxValue);
    }
}
