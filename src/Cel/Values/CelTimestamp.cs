namespace Keelson.Cel.Values;

/// <param name="nanoseconds">Since 1970.</param>
/// <param name="offsetMinutes">East of Greenwich, as it was written; only its text shows it.</param>
internal sealed class CelTimestamp(Int128 nanoseconds, int offsetMinutes) : CelValue
{
    private const long SecondsMin = -62_135_596_800;
    private const long SecondsMax = 253_402_300_799;

    /// <summary>After so many years the calendar repeats itself, the days of the week too.</summary>
    private const int CycleYears = 400;
    private const long CycleSeconds = 146_097L * 86_400;

    private static readonly CelError Overflow = new("timestamp overflow");

    public Int128 Nanoseconds => nanoseconds;

    public int Fraction => (int)((nanoseconds % CelDuration.Second + CelDuration.Second) % CelDuration.Second);

    public long Seconds => (long)((nanoseconds - Fraction) / CelDuration.Second);

    public override CelType Type => CelType.Timestamp;

    public override bool IsZero => Seconds == SecondsMin && Fraction == 0;

    /// <summary>An error outside the years 1 to 9999.</summary>
    public static CelValue Checked(Int128 nanoseconds, int offsetMinutes = 0) =>
        nanoseconds < (Int128)SecondsMin * CelDuration.Second
        || nanoseconds >= (Int128)(SecondsMax + 1) * CelDuration.Second
            ? Overflow
            : new CelTimestamp(nanoseconds, offsetMinutes);

    /// <summary>RFC 3339, as Go's time.Parse takes it; null for other texts.</summary>
    public static CelValue? Parse(ReadOnlySpan<char> text)
    {
        bool isYearZero = text.StartsWith("0000");
        int end = text.Length < 19 ? -1 : text[17] == ':' ? -1 : text[12] == ':' ? 18 : 19;
        if (end < 0 || !DateTime.TryParseExact(
            isYearZero ? $"0400{text[4..end]}" : text[..end], "yyyy'-'MM'-'dd'T'H':'mm':'ss",
            CultureInfo.InvariantCulture, DateTimeStyles.None, out DateTime clock))
        {
            return null;
        }

        text = text[end..];
        long fraction = 0;
        if (text is ['.' or ',', >= '0' and <= '9', ..] && text[1..].IndexOfAnyExceptInRange('0', '9') is > 0 and var n)
        {
            fraction = long.Parse(
                text.Slice(1, Math.Min(n, 9)).ToString().PadRight(9, '0'), CultureInfo.InvariantCulture);
            text = text[(n + 1)..];
        }

        long seconds = clock.Ticks / TimeSpan.TicksPerSecond + SecondsMin - (isYearZero ? CycleSeconds : 0);
        return ParseOffset(text) is { } offset
            ? Checked((Int128)(seconds - offset * 60) * CelDuration.Second + fraction, offset)
            : null;
    }

    public CelValue Add(Int128 duration) => Checked(nanoseconds + duration, offsetMinutes);

    /// <summary>The local date and time. The year is separate, since it can be outside the range of DateTime.</summary>
    public (long Year, DateTime Clock) At(long offsetSeconds)
    {
        (long cycles, long rest) = Math.DivRem(Seconds + offsetSeconds - SecondsMin, CycleSeconds);
        var clock = new DateTime((rest + CycleSeconds) * TimeSpan.TicksPerSecond, DateTimeKind.Unspecified);
        return (clock.Year + (cycles - 1) * CycleYears, clock);
    }

    public override bool IsEqualTo(CelValue other, CostTracker tracker) =>
        other is CelTimestamp time && time.Nanoseconds == nanoseconds;

    public override string ToString()
    {
        (long year, DateTime clock) = At(offsetMinutes * 60);
        string fraction = $".{Fraction:d9}".TrimEnd('0').TrimEnd('.');
        (int hours, int minutes) = Math.DivRem(Math.Abs(offsetMinutes), 60);
        string zone = offsetMinutes == 0 ? "Z" : $"{(offsetMinutes < 0 ? '-' : '+')}{hours:d2}:{minutes:d2}";
        return string.Create(CultureInfo.InvariantCulture, $"{year:d4}-{clock:MM-dd'T'HH:mm:ss}{fraction}{zone}");
    }

    private static int? ParseOffset(ReadOnlySpan<char> text) =>
        text is "Z" ? 0
        : text is ['+' or '-', _, _, ':', _, _]
            && int.TryParse(text[1..3], NumberStyles.None, CultureInfo.InvariantCulture, out int hours)
            && int.TryParse(text[4..], NumberStyles.None, CultureInfo.InvariantCulture, out int minutes)
            && hours <= 24 && minutes <= 60
            ? (text[0] == '-' ? -1 : 1) * (hours * 60 + minutes)
            : null;
}
