using Keelson.Objects;

using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>The parts of timestamps and durations.</summary>
internal static class TimeFunctions
{
    /// <summary>The first use of a zone reads its file, and so does each use of an unknown name.</summary>
    private const int ZoneWork = 500;

    public static IEnumerable<Overload> All() =>
    [
        .. Part("getFullYear", static (year, _) => year),
        .. Part("getMonth", static (_, clock) => clock.Month - 1),
        .. Part("getDayOfYear", static (_, clock) => clock.DayOfYear - 1),
        .. Part("getDayOfMonth", static (_, clock) => clock.Day - 1),
        .. Part("getDate", static (_, clock) => clock.Day),
        .. Part("getDayOfWeek", static (_, clock) => (long)clock.DayOfWeek),
        .. Part("getHours", static (_, clock) => clock.Hour),
        .. Part("getMinutes", static (_, clock) => clock.Minute),
        .. Part("getSeconds", static (_, clock) => clock.Second),
        .. Part("getMilliseconds", static (_, clock) => clock.Millisecond),
        DurationIn("getHours", 3600 * CelDuration.Second),
        DurationIn("getMinutes", 60 * CelDuration.Second),
        DurationIn("getSeconds", CelDuration.Second),
        DurationIn("getMilliseconds", CelDuration.Second / 1000),
    ];

    private static Overload DurationIn(string function, long unit) =>
        Member(function, [T.Duration, T.Int], x => new CelInt(x.As<CelDuration>(0).Nanoseconds / unit));

    private static Overload[] Part(string function, Func<long, DateTime, long> part)
    {
        return [Member(function, [T.Timestamp, T.Int], Run), Member(function, [T.Timestamp, T.String, T.Int], Run)];

        CelValue Run(Operands x)
        {
            CelTimestamp time = x.As<CelTimestamp>(0);
            CelValue offset = OffsetSeconds(x.Count == 1 ? "" : x.Text(1), time, x.Tracker);
            if (offset is not CelInt seconds)
            {
                return offset;
            }

            (long year, DateTime clock) = time.At(seconds.Value);
            return new CelInt(part(year, clock.AddMilliseconds(time.Fraction / 1_000_000)));
        }
    }

    /// <summary>The offset of "+05:30" or "Europe/Paris".</summary>
    private static CelValue OffsetSeconds(string zone, CelTimestamp time, CostTracker tracker)
    {
        if (zone is "" or "UTC")
        {
            return new CelInt(0);
        }

        if (zone.Split(':', 2) is [var hours, var minutes])
        {
            return Number(hours) is { } whole && Number(minutes) is { } rest
                ? new CelInt((whole * 60L + (zone[0] == '-' ? -(long)rest : rest)) * 60)
                : NotANumber(Number(hours) is null ? hours : minutes);
        }

        tracker.Work(ZoneWork);
        return zone.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '_' or '-' or '+')
            && zone[0] != '/' && TimeZoneInfo.TryFindSystemTimeZoneById(zone, out TimeZoneInfo? found)
            ? new CelInt((long)found.GetUtcOffset(DateTimeOffset.FromUnixTimeSeconds(time.Seconds)).TotalSeconds)
            : new CelError($"unknown time zone {zone}");
    }

    private static CelError NotANumber(string text) =>
        new($"strconv.Atoi: parsing {GoStrings.Quote(text)}: invalid syntax");

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int value) ? value : null;
}
