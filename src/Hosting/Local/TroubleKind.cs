namespace Keelson.Hosting.Local;

/// <summary>How <c>keelson status</c> shows one message of the log.</summary>
/// <param name="Topic">What it is about, in at most 13 characters.</param>
/// <param name="Advice">The next thing to do.</param>
internal sealed record TroubleKind(string Topic, string Advice)
{
    /// <summary>How long a failure must have lasted to be shown. A start or a failover causes shorter ones.</summary>
    public TimeSpan Patience { get; init; }

    /// <summary>
    /// For work that logs its failure again and again: after this much silence, the failure counts as ended. Such a
    /// failure has lasted only until its latest message. Null for work that logs once, and says when it has recovered.
    /// </summary>
    public TimeSpan? SilenceMax { get; init; }

    /// <summary>Whether the message's first value names what fails. Otherwise the work fails as a whole.</summary>
    public bool HasSubject { get; init; } = true;
}
