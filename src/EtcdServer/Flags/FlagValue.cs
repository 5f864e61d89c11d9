using Keelson.Base.Codec;
using Keelson.Base.Input;
using Keelson.StoreServer.Options;

namespace Keelson.EtcdServer.Flags;

/// <summary>A flag's text and what it means; only the member of the flag's kind is set.</summary>
internal sealed record FlagValue(string Text)
{
    public bool Boolean { get; private init; }

    public long Number { get; private init; }

    public TimeSpan Duration { get; private init; }

    public IReadOnlyList<string> Words { get; private init; } = [];

    public IReadOnlyList<EndpointUrl> Urls { get; private init; } = [];

    /// <summary>
    /// The value, or null and an error: the message of Go's flag package, followed by what would be valid.
    /// </summary>
    public static FlagValue? Parse(FlagKind kind, string text, out string error)
    {
        error = $"parse error: expected {Expected(kind)}";
        return kind switch
        {
            FlagKind.Boolean => GoBoolean.Parse(text) is { } boolean ? new FlagValue(text) { Boolean = boolean } : null,
            FlagKind.Signed => ParseNumber(text, long.MinValue, ref error),
            FlagKind.Unsigned => ParseNumber(text, 0, ref error),
            FlagKind.Real => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _)
                ? new FlagValue(text)
                : null,
            FlagKind.Duration => GoDuration.TryParse(text, out TimeSpan duration)
                ? new FlagValue(text) { Duration = duration }
                : null,
            FlagKind.OwnDuration => DurationText.Parse(text) is { } own ? new FlagValue(text) { Duration = own } : null,
            FlagKind.Urls => ParseUrls(text, ref error),
            FlagKind.List => new FlagValue(text) { Words = Split(text) },
            _ => new FlagValue(text),
        };
    }

    private static string Expected(FlagKind kind) => kind switch
    {
        FlagKind.Boolean => "true or false",
        FlagKind.Unsigned => "a whole number without a sign",
        FlagKind.Duration => "a time with its unit, such as 5m or 1h30m",
        FlagKind.OwnDuration => DurationText.Expected,
        _ => "a number",
    };

    private static FlagValue? ParseNumber(string text, long minimum, ref string error)
    {
        // An unsigned number has no sign at all (strconv.ParseUint).
        bool isSigned = text is ['+' or '-', ..];
        if (!GoInteger.TryParse(text, out Int128 number) || (minimum == 0 && isSigned))
        {
            return null;
        }

        if (number < minimum || number > long.MaxValue)
        {
            error = "value out of range";
            return null;
        }

        return new FlagValue(text) { Number = (long)number };
    }

    private static FlagValue? ParseUrls(string text, ref string error)
    {
        var urls = new List<EndpointUrl>();
        foreach (string word in Split(text))
        {
            if (EndpointUrl.Parse(word, out string urlError) is not { } url)
            {
                error = urlError;
                return null;
            }

            urls.Add(url);
        }

        return new FlagValue(text) { Urls = urls };
    }

    private static string[] Split(string text) =>
        text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
