namespace Keelson.Objects.Schedules;

/// <summary>
/// A cron schedule: <c>*/5 8-18 * * mon-fri</c>. Grammar and messages are those of the parser that Kubernetes uses
/// (github.com/robfig/cron/v3, parser.go).
/// </summary>
/// <param name="Fields">
/// Minutes, hours, days, months and days of the week, with a bit for each value; empty for <c>@every</c>.
/// </param>
/// <param name="Seconds">The interval of <c>@every</c>.</param>
/// <param name="Zone">Old objects may name one before the rest; otherwise null.</param>
internal sealed record ScheduleText(IReadOnlyList<ulong> Fields, long Seconds, string? Zone)
{
    /// <summary>The bit of a field that was written as a star.</summary>
    public const int Star = 63;

    private const string Every = "@every ";

    private static readonly string[] Months =
        ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

    private static readonly string[] Days = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

    private static readonly FieldBounds[] Bounds =
        [new(0, 59, []), new(0, 23, []), new(1, 31, []), new(1, 12, Months), new(0, 6, Days)];

    /// <summary>Null if the text is a schedule.</summary>
    public static string? Validate(string schedule)
    {
        try
        {
            Read(schedule);
            return null;
        }
        catch (FormatException error)
        {
            return error.Message;
        }
    }

    /// <exception cref="FormatException">The text is no schedule.</exception>
    public static ScheduleText Read(string text)
    {
        string? zone = null;
        if (text.Split('=', 2) is ["TZ" or "CRON_TZ", var rest])
        {
            string[] parts = rest.Split(' ', 2);
            (zone, text) = (parts[0], parts.ElementAtOrDefault(1)?.Trim() ?? "");
        }

        if (text.StartsWith(Every, StringComparison.Ordinal))
        {
            return GoDuration.FaultOf(text[Every.Length..], out TimeSpan interval) is { } error
                ? throw new FormatException($"failed to parse duration {text}: time: {error}")
                : new ScheduleText([], (long)Math.Clamp(interval.TotalSeconds, 1, int.MaxValue), zone);
        }

        string[] fields = Expand(text).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return fields.Length == Bounds.Length
            ? new ScheduleText([.. fields.Zip(Bounds, ReadField)], 0, zone)
            : throw new FormatException(
                $"expected exactly {Bounds.Length} fields, found {fields.Length}: [{string.Join(' ', fields)}]");
    }

    private static string Expand(string text) => text switch
    {
        "@yearly" or "@annually" => "0 0 1 1 *",
        "@monthly" => "0 0 1 * *",
        "@weekly" => "0 0 * * 0",
        "@daily" or "@midnight" => "0 0 * * *",
        "@hourly" => "0 * * * *",
        ['@', ..] => throw new FormatException($"unrecognized descriptor: {text}"),
        _ => text,
    };

    private static ulong ReadField(string field, FieldBounds bounds) => field
        .Split(',', StringSplitOptions.RemoveEmptyEntries)
        .Aggregate(0UL, (bits, range) => bits | ReadRange(range, bounds));

    private static ulong ReadRange(string range, FieldBounds bounds)
    {
        string[] steps = range.Split('/');
        string[] ends = steps[0].Split('-');
        bool isAll = ends[0] is "*" or "?";
        long first = isAll ? bounds.Lowest : ReadNumber(ends[0], bounds);
        long last = isAll || (ends.Length == 1 && steps.Length == 2) ? bounds.Highest
            : ends.Length <= 2 ? ReadNumber(ends[^1], bounds)
            : throw new FormatException($"too many hyphens: {range}");
        long step = steps.Length == 2 ? ReadNumber(steps[1], bounds with { Names = [] }) : 1;
        string? error = steps.Length > 2 ? "too many slashes"
            : first < bounds.Lowest ? $"beginning of range ({first}) below minimum ({bounds.Lowest})"
            : last > bounds.Highest ? $"end of range ({last}) above maximum ({bounds.Highest})"
            : first > last ? $"beginning of range ({first}) beyond end of range ({last})"
            : step == 0 ? "step of range should be a positive number"
            : null;
        if (error is not null)
        {
            throw new FormatException($"{error}: {range}");
        }

        ulong bits = isAll && step == 1 ? 1UL << Star : 0;
        for (long value = first; value <= last; value += Math.Min(step, Star))
        {
            bits |= 1UL << (int)value;
        }

        return bits;
    }

    private static long ReadNumber(string text, FieldBounds bounds) =>
        Array.IndexOf(bounds.Names, text.ToLowerInvariant()) is >= 0 and int index ? bounds.Lowest + index
        : !long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
            ? throw new FormatException(
                $"failed to parse int from {text}: strconv.Atoi: parsing {GoStrings.Quote(text)}: "
                    + (text.Length > 0 && text.All(char.IsAsciiDigit) ? "value out of range" : "invalid syntax"))
        : number < 0 ? throw new FormatException($"negative number ({number}) not allowed: {text}")
        : number;

    /// <summary>Range and names of a field.</summary>
    private readonly record struct FieldBounds(int Lowest, int Highest, string[] Names);
}
