using System.Buffers;

namespace Keelson.Base.Codec;

/// <summary>
/// Durations as Go writes them: <c>1h30m</c>, <c>100ms</c>, <c>1.5s</c>, <c>0</c> (time.ParseDuration).
/// </summary>
internal static class GoDuration
{
    private const string Invalid = "invalid";
    private const long NanosecondsPerTick = 100;

    /// <summary>A number with more digits cannot fit.</summary>
    private const int DigitsMax = 20;

    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789.");

    private static readonly (string Unit, decimal Nanoseconds)[] Units =
    [
        ("ns", 1),
        ("us", 1_000),
        ("µs", 1_000),
        ("μs", 1_000),
        ("ms", 1_000_000),
        ("s", 1_000_000_000),
        ("m", 60_000_000_000),
        ("h", 3_600_000_000_000),
    ];

    /// <summary>Below 100 ns the duration is rounded to zero. False also when it exceeds Go's 290 years.</summary>
    public static bool TryParse(string text, out TimeSpan duration) => FaultOf(text, out duration) is null;

    /// <summary>As Go's Duration.String.</summary>
    public static string Format(TimeSpan duration)
    {
        static string In(long ticks, long unit) =>
            ((decimal)ticks / unit).ToString("0.#######", System.Globalization.CultureInfo.InvariantCulture);
        long ticks = duration.Ticks;
        string seconds = $"{In(ticks % TimeSpan.TicksPerMinute, TimeSpan.TicksPerSecond)}s";
        return ticks switch
        {
            < 0 => $"-{Format(-duration)}",
            0 => seconds,
            < TimeSpan.TicksPerMicrosecond => $"{ticks * NanosecondsPerTick}ns",
            < TimeSpan.TicksPerMillisecond => $"{In(ticks, TimeSpan.TicksPerMicrosecond)}µs",
            < TimeSpan.TicksPerSecond => $"{In(ticks, TimeSpan.TicksPerMillisecond)}ms",
            < TimeSpan.TicksPerMinute => seconds,
            < TimeSpan.TicksPerHour => $"{duration.Minutes}m{seconds}",
            _ => $"{ticks / TimeSpan.TicksPerHour}h{duration.Minutes}m{seconds}",
        };
    }

    /// <summary>Null for a valid duration; otherwise Go's error message.</summary>
    public static string? FaultOf(string text, out TimeSpan duration)
    {
        ReadOnlySpan<char> rest = text.AsSpan();
        bool isNegative = rest is ['-', ..];
        if (rest is ['-' or '+', ..])
        {
            rest = rest[1..];
        }

        if (rest is "0")
        {
            duration = TimeSpan.Zero;
            return null;
        }

        string? error = rest.IsEmpty ? Invalid : null;
        decimal total = 0;
        while (error is null && !rest.IsEmpty)
        {
            error = Take(ref rest, ref total);
        }

        duration = error is null ? TimeSpan.FromTicks((long)(total / NanosecondsPerTick)) : TimeSpan.Zero;
        if (isNegative)
        {
            duration = -duration;
        }

        return error is null ? null : $"{error} duration \"{text}\"";
    }

    /// <summary>Consumes a number with its unit.</summary>
    private static string? Take(ref ReadOnlySpan<char> rest, ref decimal total)
    {
        int digits = CountDigits(rest);
        digits += rest[digits..] is ['.', .. var behind] ? 1 + CountDigits(behind) : 0;
        ReadOnlySpan<char> number = rest[..digits];
        rest = rest[digits..];
        int letters = rest.IndexOfAny(NumberCharacters);
        ReadOnlySpan<char> unit = letters < 0 ? rest : rest[..letters];
        rest = rest[unit.Length..];
        if (digits > DigitsMax
            || !decimal.TryParse(
                number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal value))
        {
            return Invalid;
        }

        decimal nanoseconds = UnitOf(unit);
        if (nanoseconds == 0)
        {
            return unit.IsEmpty ? "missing unit in" : $"unknown unit \"{unit}\" in";
        }

        if (value > long.MaxValue / nanoseconds)
        {
            return Invalid;
        }

        total += value * nanoseconds;
        return total <= long.MaxValue ? null : Invalid;
    }

    private static int CountDigits(ReadOnlySpan<char> text) =>
        text.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? end : text.Length;

    private static decimal UnitOf(ReadOnlySpan<char> unit)
    {
        foreach ((string name, decimal nanoseconds) in Units)
        {
            if (unit.SequenceEqual(name))
            {
                return nanoseconds;
            }
        }

        return 0;
    }
}
