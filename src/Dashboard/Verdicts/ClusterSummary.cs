using Keelson.Dashboard.Rows;

namespace Keelson.Dashboard.Verdicts;

/// <summary>What the page shows of the cluster besides its objects.</summary>
/// <param name="Namespace">The only one that is followed; empty for all.</param>
/// <param name="Headline">Shown if the chosen namespace has no problem. It is good only if all was checked.</param>
internal sealed record ClusterSummary(string Server, string Namespace, string Version, Verdict Headline)
{
    /// <summary>Whether the API server responds.</summary>
    public bool IsLive { get; init; }

    /// <summary>Until then, an empty list does not mean that there is nothing.</summary>
    public bool HasLoaded { get; init; }

    /// <summary>Why the page may not show the present; null if nothing is amiss.</summary>
    public string? Notice { get; init; }

    /// <summary>For each kind that was tried, why its objects are missing or stale; empty if they are not.</summary>
    public required IReadOnlyDictionary<string, string> Kinds { get; init; }

    /// <summary>Those that belong to no object's row.</summary>
    public required IReadOnlyList<Problem> Problems { get; init; }

    /// <summary>What was not checked, and why.</summary>
    public required IReadOnlyList<string> Unchecked { get; init; }

    /// <summary>All that the diagnosis says of the store, or why it says nothing.</summary>
    public required IReadOnlyList<Problem> Store { get; init; }

    /// <summary>How many nodes are ready, in the words of the diagnosis; null if it does not say.</summary>
    public string? Nodes { get; init; }

    public required IReadOnlyList<string> Namespaces { get; init; }

    /// <inheritdoc cref="ClusterFacts.History"/>
    public long History { get; init; }

    /// <inheritdoc cref="ClusterFacts.HasHistory"/>
    public bool HasHistory { get; init; }
}
