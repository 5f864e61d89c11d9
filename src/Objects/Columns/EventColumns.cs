using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Columns;

/// <summary>Columns of events, the same for both groups.</summary>
internal static class EventColumns
{
    public static string LastSeen(Event value, DateTimeOffset now) => HumanDuration.Since(
        value.Series is { } series ? series.LastObservedTime
            : value.LastTimestamp ?? value.FirstTimestamp ?? value.EventTime,
        now);

    public static string LastSeen(EventsV1.Event value, DateTimeOffset now) => HumanDuration.Since(
        value.Series is { } series ? series.LastObservedTime
            : value.DeprecatedLastTimestamp ?? value.DeprecatedFirstTimestamp ?? value.EventTime,
        now);

    public static string FirstSeen(DateTimeOffset? firstTimestamp, DateTimeOffset? eventTime, DateTimeOffset now) =>
        HumanDuration.Since(firstTimestamp ?? eventTime, now);

    public static long Count(int? inSeries, int count) => inSeries ?? (count == 0 ? 1 : count);

    public static string Target(ObjectReference target)
    {
        string kind = target.Kind.ToLowerInvariant();
        return target.Name.Length > 0 ? CellText.Path(kind, target.Name) : kind;
    }

    public static string Source(EventSource source, string reportingComponent, string reportingInstance)
    {
        string component = CellText.Or(source.Component, reportingComponent);
        string host = CellText.Or(source.Host, reportingInstance);
        return host.Length > 0 ? $"{component}, {host}" : component;
    }

    public static string Message(string message) => message.Trim();
}
