using System.Collections.Immutable;

namespace Keelson.Dashboard.Verdicts;

/// <summary>What the dashboard has found out about the cluster, besides its objects.</summary>
/// <param name="Namespace">The only one that is followed; empty for all.</param>
internal sealed record ClusterFacts(string Server, string Namespace)
{
    public string Version { get; init; } = "";

    /// <summary>Why the last read from the API server failed; null if it worked.</summary>
    public ReadFailure? Failure { get; init; }

    /// <summary>When such a read last worked.</summary>
    public DateTimeOffset? ReadAt { get; init; }

    public bool IsNamespaceMissing { get; init; }

    /// <summary>For each kind that was tried, why its objects are missing or stale; null if they are not.</summary>
    public ImmutableDictionary<string, ReadFailure?> Kinds { get; init; } = [];

    public Diagnosis Diagnosis { get; init; } = new([], null);

    /// <summary>Those that exist, and those that are known to have existed.</summary>
    public ImmutableSortedSet<string> Namespaces { get; init; } = [];

    /// <summary>Rises when the change log has new entries.</summary>
    public long History { get; init; }

    /// <summary>False if the user may not read the change log, or the server has none.</summary>
    public bool HasHistory { get; init; } = true;

    /// <summary>Whether all objects of these kinds are known.</summary>
    public bool CanSee(params string[] kinds) =>
        kinds.All(kind => Kinds.TryGetValue(kind, out ReadFailure? failure) && failure is null);
}
