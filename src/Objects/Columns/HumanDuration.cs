namespace Keelson.Objects.Columns;

/// <summary>
/// Formats durations as kubectl does: two units for short ones, such as 5m30s, then one (apimachinery,
/// util/duration/duration.go).
/// </summary>
internal static class HumanDuration
{
    private const long Minute = 60;
    private const long Hour = 60 * Minute;
    private const long Day = 24 * Hour;
    private const long Year = 365 * Day;

    /// <summary>
    /// For durations below a number of seconds, the units to use; the smaller unit is 0 if there is only one.
    /// </summary>
    private static readonly (long Below, long Unit, long Smaller)[] Steps =
    [
        (2 * Minute, 1, 0),
        (10 * Minute, Minute, 1),
        (3 * Hour, Minute, 0),
        (8 * Hour, Hour, Minute),
        (2 * Day, Hour, 0),
        (8 * Day, Day, Hour),
        (2 * Year, Day, 0),
        (8 * Year, Year, Day),
        (long.MaxValue, Year, 0),
    ];

    /// <summary>The age of a time; null is unknown.</summary>
    public static string Since(DateTimeOffset? time, DateTimeOffset now) =>
        time is { } past ? Of(now - past) : "<unknown>";

    public static string Of(TimeSpan span)
    {
        long seconds = span.Ticks / TimeSpan.TicksPerSecond;
        if (seconds < 0)
        {
            // Clocks may differ slightly.
            return seconds < -1 ? "<invalid>" : "0s";
        }

        (_, long unit, long smaller) = Array.Find(Steps, step => seconds < step.Below);
        long rest = smaller == 0 ? 0 : seconds % unit / smaller;
        return rest == 0 ? Format(seconds / unit, unit) : Format(seconds / unit, unit) + Format(rest, smaller);
    }

    private static string Format(long count, long unit) =>
        string.Create(CultureInfo.InvariantCulture, $"{count}{unit switch
        {
            Minute => 'm',
            Hour => 'h',
            Day => 'd',
            Year => 'y',
            _ => 's',
        }}");
}
