namespace Keelson.Cel.Values;

internal sealed class CelDuration(long nanoseconds) : CelValue
{
    public const long Second = 1_000_000_000;

    public long Nanoseconds => nanoseconds;

    public override CelType Type => CelType.Duration;

    public override bool IsZero => nanoseconds == 0;

    public static CelValue Checked(Int128 value) =>
        value < long.MinValue || value > long.MaxValue ? CelError.IntegerOverflow : new CelDuration((long)value);

    /// <summary>As Go's time.ParseDuration, to the nanosecond: "1h30m", "-1.5s".</summary>
    public static CelDuration? Parse(ReadOnlySpan<char> text)
    {
        int sign = text is ['-', ..] ? -1 : 1;
        if (text is ['-' or '+', ..])
        {
            text = text[1..];
        }

        Int128? total = text.IsEmpty ? null : 0;
        if (text is "0")
        {
            text = [];
        }

        while (total is not null && !text.IsEmpty)
        {
            total += TakePart(ref text);
        }

        return total is { } sum ? Checked(sum * sign) as CelDuration : null;
    }

    public override bool IsEqualTo(CelValue other, CostTracker tracker) =>
        other is CelDuration duration && duration.Nanoseconds == nanoseconds;

    public override string ToString() =>
        CelDouble.FormatFixed(nanoseconds / Second + (double)(nanoseconds % Second) / Second) + "s";

    private static Int128? TakePart(ref ReadOnlySpan<char> text)
    {
        ReadOnlySpan<char> whole = TakeDigits(ref text);
        ReadOnlySpan<char> fraction = [];
        if (text is ['.', ..])
        {
            text = text[1..];
            fraction = TakeDigits(ref text);
        }

        int length = text.IndexOfAnyInRange('.', '9') is >= 0 and var end ? end : text.Length;
        long unit = text[..length] switch
        {
            "ns" => 1,
            "us" or "µs" or "μs" => 1_000,
            "ms" => 1_000_000,
            "s" => Second,
            "m" => 60 * Second,
            "h" => 3600 * Second,
            _ => 0,
        };
        text = text[length..];
        fraction = fraction[..Math.Min(fraction.Length, 18)];
        return unit == 0 || whole.Length + fraction.Length == 0 || Number(whole) is not { } count
            ? null
            : (Int128)count * unit + (long)((Number(fraction) ?? 0) * (unit / Math.Pow(10, fraction.Length)));
    }

    private static ulong? Number(ReadOnlySpan<char> digits) =>
        digits.IsEmpty ? 0 : ulong.TryParse(digits, CultureInfo.InvariantCulture, out ulong number) ? number : null;

    private static ReadOnlySpan<char> TakeDigits(scoped ref ReadOnlySpan<char> text)
    {
        ReadOnlySpan<char> digits = text.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? text[..end] : text;
        text = text[digits.Length..];
        return digits;
    }
}
