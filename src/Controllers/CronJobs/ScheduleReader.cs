namespace Keelson.Controllers.CronJobs;

/// <summary>Reads schedules. The API server has checked them, and has told their authors what was wrong.</summary>
internal static class ScheduleReader
{
    private static readonly (int Lowest, int Highest, string[] Names)[] Fields =
    [
        (0, 59, []), (0, 23, []), (1, 31, []),
        (1, 12, ["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"]),
        (0, 6, ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"]),
    ];

    /// <param name="text">Five fields or a word; old objects may name a zone before them.</param>
    /// <param name="zone">Counts unless the text names one.</param>
    /// <exception cref="FormatException">The text is no schedule.</exception>
    public static Schedule Read(string text, TimeZoneInfo zone) =>
        text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) switch
        {
            [var first, .. var rest] when first.Split('=') is ["TZ" or "CRON_TZ", var name] =>
                TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? named)
                    ? Read(string.Join(' ', rest), named)
                    : throw new FormatException($"provided bad location {name}: unknown time zone {name}"),
            ["@every", var duration] => new Schedule.Every(Seconds(duration)),
            ["@yearly" or "@annually"] => Read("0 0 1 1 *", zone),
            ["@monthly"] => Read("0 0 1 * *", zone),
            ["@weekly"] => Read("0 0 * * 0", zone),
            ["@daily" or "@midnight"] => Read("0 0 * * *", zone),
            ["@hourly"] => Read("0 * * * *", zone),
            { Length: 5 } fields => new Schedule.Calendar([.. fields.Select(Bits)], zone),
            var fields => throw new FormatException($"expected exactly 5 fields, found {fields.Length}"),
        };

    private static ulong Bits(string text, int field)
    {
        (int lowest, int highest, string[] names) = Fields[field];
        ulong bits = 0;
        foreach (string range in text.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] steps = range.Split('/');
            string[] ends = steps[0].Split('-');
            bool isAll = ends[0] is "*" or "?";
            int first = isAll ? lowest : Number(ends[0], names, lowest);
            int last = isAll || (ends.Length == 1 && steps.Length > 1) ? highest : Number(ends[^1], names, lowest);
            int step = steps.Length > 1 ? Number(steps[1], [], 0) : 1;
            if (first < lowest || last > highest || first > last || step < 1)
            {
                throw new FormatException($"expected a range within {lowest}-{highest}, found {range}");
            }

            bits |= isAll && step == 1 ? 1UL << Schedule.Calendar.Star : 0;
            for (long value = first; value <= last; value += step)
            {
                bits |= 1UL << (int)value;
            }
        }

        return bits;
    }

    private static int Number(string text, string[] names, int lowest) =>
        Array.IndexOf(names, text.ToUpperInvariant()) is >= 0 and int index ? index + lowest
        : int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number
        : throw new FormatException($"failed to parse int from {text}");

    /// <summary>Of a Go duration, <c>1h30m</c>: whole ones, and at least one.</summary>
    private static long Seconds(string duration)
    {
        const string Digits = "0123456789.";
        string[] numbers = duration.Split("+-hmsnuµμ".ToCharArray(), StringSplitOptions.RemoveEmptyEntries);
        string[] units =
            duration.TrimStart('+', '-').Split(Digits.ToCharArray(), StringSplitOptions.RemoveEmptyEntries);
        double seconds = numbers.Zip(units, static (number, unit) =>
            double.Parse(number, CultureInfo.InvariantCulture) * SecondsIn(unit)).Sum();
        return duration.StartsWith('-') ? 1 : (long)Math.Clamp(seconds, 1, int.MaxValue);
    }

    private static double SecondsIn(string unit) => unit switch
    {
        "h" => 3600,
        "m" => 60,
        "s" => 1,
        "ms" => 1e-3,
        "ns" => 1e-9,
        _ => 1e-6,
    };
}
