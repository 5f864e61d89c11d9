using System.Text.RegularExpressions;
using Keelson.Base.Codec;

namespace Keelson.Base.Input;

/// <summary>
/// Reads a duration in a setting of ours: as Go writes it (1h30m), as .NET does (1.12:00:00), or as people do (7d,
/// 10 minutes). A number other than 0 needs a unit, since each of them would mean another.
/// </summary>
internal static partial class DurationText
{
    public const string Expected = "a duration such as 90s, 1h30m, 7d or 1.00:00:00";

    /// <summary>.NET's own formats take both 30 and 30:00:00 for days.</summary>
    private static readonly string[] ClockFormats =
        [@"h\:mm\:ss", @"h\:mm\:ss\.FFFFFFF", @"d\.hh\:mm\:ss", @"d\.hh\:mm\:ss\.FFFFFFF"];

    /// <summary>Null if the text is no duration. The caller checks the range: Go's form may be negative.</summary>
    public static TimeSpan? Parse(string text)
    {
        text = text.Trim();
        if (GoDuration.TryParse(text, out TimeSpan duration)
            || TimeSpan.TryParseExact(text, ClockFormats, CultureInfo.InvariantCulture, out duration))
        {
            return duration;
        }

        (decimal ticks, int length) = (0, 0);
        foreach (Match part in Part().Matches(text))
        {
            if (TicksOf(part.Groups["unit"].Value) is not { } unit)
            {
                return null;
            }

            ticks += unit * decimal.Parse(part.Groups["number"].ValueSpan, CultureInfo.InvariantCulture);
            length += part.Length;
        }

        // Go's limit of 290 years keeps sums with today's date in range.
        bool fits = ticks <= long.MaxValue / TimeSpan.NanosecondsPerTick;
        return length > 0 && length == text.Length && fits ? TimeSpan.FromTicks((long)ticks) : null;
    }

    private static long? TicksOf(string unit) => unit.ToLowerInvariant() switch
    {
        // It may mean months.
        _ when unit == "M" => null,
        "ms" or "msec" or "millisecond" or "milliseconds" => TimeSpan.TicksPerMillisecond,
        "s" or "sec" or "secs" or "second" or "seconds" => TimeSpan.TicksPerSecond,
        "m" or "min" or "mins" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
        "h" or "hr" or "hrs" or "hour" or "hours" => TimeSpan.TicksPerHour,
        "d" or "day" or "days" => TimeSpan.TicksPerDay,
        "w" or "week" or "weeks" => 7 * TimeSpan.TicksPerDay,
        _ => null,
    };

    [GeneratedRegex(@"\G(?<number>[0-9]{1,10}(\.[0-9]{1,9})?)\s*(?<unit>[a-zA-Z]+)\s*")]
    private static partial Regex Part();
}
