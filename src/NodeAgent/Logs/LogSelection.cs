namespace Keelson.NodeAgent.Logs;

/// <summary>Which part of a log is wanted.</summary>
internal sealed record LogSelection
{
    /// <summary>Goes on while the container runs.</summary>
    public bool Follows { get; init; }

    /// <summary>Begins each line with its time.</summary>
    public bool HasTimes { get; init; }

    /// <summary>The log of the attempt before.</summary>
    public bool IsPrevious { get; init; }

    /// <summary>Only the last lines; null for all.</summary>
    public long? TailLines { get; init; }

    /// <summary>Ends after so many bytes; null for no limit.</summary>
    public long? LimitBytes { get; init; }

    /// <summary>Leaves out what is older.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>From the query of a request, whose values the API server has checked.</summary>
    public static LogSelection Of(Func<string, string> query, DateTimeOffset now)
    {
        long? Number(string name) =>
            long.TryParse(query(name), CultureInfo.InvariantCulture, out long value) ? value : null;
        return new LogSelection
        {
            Follows = query("follow") is "true" or "1",
            HasTimes = query("timestamps") is "true" or "1",
            IsPrevious = query("previous") is "true" or "1",
            TailLines = Number("tailLines"),
            LimitBytes = Number("limitBytes"),
            Since = Number("sinceSeconds") is { } seconds ? now - Seconds.ToTimeSpan(seconds)
                : DateTimeOffset.TryParse(query("sinceTime"), CultureInfo.InvariantCulture, out DateTimeOffset time)
                    ? time : null,
        };
    }
}
