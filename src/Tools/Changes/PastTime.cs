using System.Globalization;
using System.Text.RegularExpressions;
using Keelson.Base.Codec;

namespace Keelson.Tools.Changes;

/// <summary>
/// Reads a time as people name it: "14:05", "2026-01-31 14:05", "2026-01-31T14:05:00Z", or "90m" ago.
/// </summary>
internal static partial class PastTime
{
    public const string Expected = "a time such as 14:05 or \"2026-01-31 14:05:30\", or an age such as 90m";

    private static readonly string[] Clocks = ["H:mm", "H:mm:ss.FFFFFFF"];

    private static readonly string[] Dates =
    [
        "yyyy-MM-dd",
        .. from clock in Clocks from between in (string[])[" ", "'T'"] select $"yyyy-MM-dd{between}{clock}K",
    ];

    /// <summary>Null if the text is in no such form. A time of day that is yet to come means yesterday's.</summary>
    public static DateTimeOffset? Parse(string text, TimeProvider time)
    {
        DateTimeOffset now = time.GetLocalNow();
        if (Days().Match(text) is { Success: true } days)
        {
            // Go's durations end with hours.
            text = $"{24 * int.Parse(days.ValueSpan[..^1], CultureInfo.InvariantCulture)}h{text[days.Length..]}";
        }

        if (GoDuration.TryParse(text, out TimeSpan age))
        {
            return age >= TimeSpan.Zero ? now - age : null;
        }

        if (TimeOnly.TryParseExact(text, Clocks, CultureInfo.InvariantCulture, default, out TimeOnly clock))
        {
            DateTime today = now.Date + clock.ToTimeSpan();
            return InZone(today > now.DateTime ? today.AddDays(-1) : today, time.LocalTimeZone);
        }

        return !DateTime.TryParseExact(
            text, Dates, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out DateTime date)
            || date.Year is < 1970 or > 9000 ? null
            : date.Kind == DateTimeKind.Utc ? date
            : InZone(date, time.LocalTimeZone);
    }

    /// <summary>
    /// Like <see cref="Parse"/>, but a whole second means its end: the time of a listed change includes that change.
    /// </summary>
    public static DateTimeOffset? ParseEnd(string text, TimeProvider time) =>
        WholeSecond().IsMatch(text) ? Parse(text, time)?.AddSeconds(1).AddMicroseconds(-1) : Parse(text, time);

    public static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);

    private static DateTimeOffset InZone(DateTime local, TimeZoneInfo zone) =>
        new(DateTime.SpecifyKind(local, DateTimeKind.Unspecified), zone.GetUtcOffset(local));

    [GeneratedRegex(@"\d:\d\d:\d\d($|[Z+-])")]
    private static partial Regex WholeSecond();

    [GeneratedRegex("^[0-9]{1,4}d")]
    private static partial Regex Days();
}
