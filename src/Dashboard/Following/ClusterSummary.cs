using System.Collections.Immutable;

namespace Keelson.Dashboard.Following;

/// <summary>What the page knows of the cluster besides its objects.</summary>
/// <param name="Namespace">The only one that is followed; empty for all.</param>
internal sealed record ClusterSummary(string Server, string Namespace)
{
    public string Version { get; init; } = "";

    /// <summary>Why the API server does not respond; null while it does.</summary>
    public string? Error { get; init; }

    /// <summary>
    /// For each kind that has been tried, why its objects are missing or stale; empty if they are not.
    /// </summary>
    public ImmutableSortedDictionary<string,
    string> Kinds
    { get; init; } = ImmutableSortedDictionary<string,
    string>.Empty;

    /// <summary>Rises when the change log has new entries.</summary>
    public long History { get; init; }
}
