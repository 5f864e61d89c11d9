using System.Globalization;
using System.Text.RegularExpressions;
using Keelson.Base.Input;

namespace Keelson.Tools.Changes;

/// <summary>
/// Reads a time as people name it, or as we print it: "14:05", "2026-01-31 14:05 UTC", "20260131T140500Z", "90m" or
/// "10 minutes ago".
/// </summary>
internal static partial class PastTime
{
    public const string Expected = "a time such as 14:05 or \"2026-01-31 14:05:30Z\", or an age such as 90m";

    private const DateTimeStyles Spaces = DateTimeStyles.AllowWhiteSpaces;

    /// <summary>The clock of the server that has printed a time may be ahead by this much.</summary>
    private static readonly TimeSpan SkewMax = TimeSpan.FromMinutes(1);

    private static readonly string[] Clocks = ["H:mm", "H:mm:ss.FFFFFFF", "h:mm tt", "h:mm:ss tt"];

    /// <summary>The days with names are those of systemd and of kubectl describe.</summary>
    private static readonly string[] Dates =
    [
        "yyyy-MM-dd",
        "yyyyMMdd'T'HHmmss.FFFFFFF",
        .. from day in (string[])["yyyy-MM-dd ", "yyyy-MM-dd'T'", "ddd yyyy-MM-dd ", "ddd, d MMM yyyy "]
           from clock in Clocks
           select day + clock,
    ];

    /// <summary>Null if the text is in no such form. A time of day that is yet to come means yesterday's.</summary>
    public static DateTimeOffset? Parse(string text, TimeProvider time) => Read(text, time)?.Time;

    /// <summary>
    /// Like <see cref="Parse"/>, but a whole second means its end: the time of a listed change includes that change.
    /// </summary>
    public static DateTimeOffset? ParseEnd(string text, TimeProvider time) =>
        WholeSecond().IsMatch(text) ? Parse(text, time)?.AddSeconds(1).AddMicroseconds(-1) : Parse(text, time);

    /// <summary>Why the text may mean another moment than the one that is read; null if it cannot.</summary>
    public static string? FindDoubt(string text, TimeProvider time) => Read(text, time)?.Doubt;

    /// <summary>An error for a time to come; null for others.</summary>
    public static string? FindFuture(string text, TimeProvider time) => Parse(text, time) - time.GetUtcNow() > SkewMax
        ? $"is yet to come: it is {Describe(time.GetLocalNow())} here. For another time zone, add its offset"
        : null;

    public static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);

    /// <summary>For people. With its zone, the text means the same on every machine.</summary>
    public static string Describe(DateTimeOffset time) =>
        time.ToString(time.Offset == TimeSpan.Zero ? "u" : "yyyy-MM-dd HH:mm:sszzz", CultureInfo.InvariantCulture);

    private static Reading? Read(string text, TimeProvider time)
    {
        DateTimeOffset now = time.GetUtcNow();
        text = text.Trim();
        string span = text.EndsWith(" ago", StringComparison.OrdinalIgnoreCase) ? text[..^" ago".Length] : text;
        if (!text.Contains(':', StringComparison.Ordinal) && DurationText.Parse(span) is { } age)
        {
            return age >= TimeSpan.Zero ? new Reading(now - age) : null;
        }

        text = BeyondTicks().Replace(text.ToUpperInvariant(), "");
        if (text == "NOW")
        {
            return new Reading(now);
        }

        Match zoned = Zoned().Match(text);
        TimeZoneInfo? zone = zoned.Success ? ZoneOf(zoned) : time.LocalTimeZone;
        text = Zoned().Replace(text, "${time}");
        if (zone is null)
        {
            return null;
        }

        if (DateTime.TryParseExact(text, Dates, CultureInfo.InvariantCulture, Spaces, out DateTime date))
        {
            return date.Year is < 1970 or > 9000 ? null : InZone(date, zone);
        }

        return ReadTimeOfDay(text, TimeZoneInfo.ConvertTime(now, zone), zone, zoned.Success);
    }

    private static Reading? ReadTimeOfDay(string text, DateTimeOffset now, TimeZoneInfo zone, bool namesZone)
    {
        string day = text.Split(' ') is [("TODAY" or "YESTERDAY") and var word, ..] ? word : "";
        if (!TimeOnly.TryParseExact(text[day.Length..], Clocks, CultureInfo.InvariantCulture, Spaces, out var clock))
        {
            return null;
        }

        DateTime today = now.Date + clock.ToTimeSpan();
        bool isGuessed = day.Length == 0 && today > now.DateTime;
        Reading reading = InZone(isGuessed || day == "YESTERDAY" ? today.AddDays(-1) : today, zone);
        // Whoever types local time into a container with UTC does not mean to go back a day.
        return !isGuessed || namesZone || (today - now.DateTime).TotalHours >= 12 ? reading : reading with
        {
            Doubt = $"is yet to come: it is {Describe(now)} here. Add the offset of your time zone, or write "
                + $"\"yesterday {text}\"",
        };
    }

    private static TimeZoneInfo? ZoneOf(Match zoned)
    {
        int Number(string name) => int.Parse($"0{zoned.Groups[name].Value}", CultureInfo.InvariantCulture);
        var offset = new TimeSpan(Number("hours"), Number("minutes"), 0);
        return offset.TotalHours > 14 ? null : TimeZoneInfo.CreateCustomTimeZone(
            "typed", zoned.Groups["sign"].Value == "-" ? -offset : offset, null, null);
    }

    private static Reading InZone(DateTime local, TimeZoneInfo zone) => new(
        new DateTimeOffset(local, zone.GetUtcOffset(local)),
        zone.IsAmbiguousTime(local) || zone.IsInvalidTime(local)
            ? "is in the hour in which the clocks were changed: add the offset, such as +02:00"
            : null);

    [GeneratedRegex(@"(\d:\d\d:\d\d|[Tt]\d{6})($|[^.\d])")]
    private static partial Regex WholeSecond();

    /// <summary>Go prints nanoseconds.</summary>
    [GeneratedRegex(@"(?<=\.[0-9]{7})[0-9]+")]
    private static partial Regex BeyondTicks();

    /// <summary>Other names than UTC and GMT are ambiguous, and only count beside an offset, as Go prints it.</summary>
    [GeneratedRegex(@"^(?<time>.*?[0-9][:T][0-9:.]+(\s*[AP]M)?)\s*"
        + @"(Z|UTC|GMT|(UTC|GMT)?(?<sign>[+-])(?<hours>[0-9]{1,2})(:?(?<minutes>[0-5][0-9]))?( [A-Z]{3,5})?)$")]
    private static partial Regex Zoned();

    private sealed record Reading(DateTimeOffset Time, string? Doubt = null);
}
