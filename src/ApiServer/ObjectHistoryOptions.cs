namespace Keelson.ApiServer;

/// <summary>How much of the change log the API server keeps in its store.</summary>
public sealed record ObjectHistoryOptions
{
    /// <summary>Zero records nothing, and deletes what was recorded.</summary>
    public TimeSpan Retention { get; init; } = TimeSpan.FromDays(1);

    /// <summary>
    /// Null for the default, which is smaller in an external store. An eighth of the store's quota is never exceeded.
    /// </summary>
    public long? BytesMax { get; init; }

    /// <summary>Is told again and again what is wrong with the change log, or null if nothing is.</summary>
    public Action<HistoryTrouble?>? Report { get; init; }
}
