using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;

namespace Keelson.Scheduler.Decisions;

/// <summary>The nodes that a cache of what filters say has to read again for the next pod.</summary>
/// <param name="first">The filters of the first pod.</param>
internal sealed class StaleNodes(ClusterState cluster, NodeFilter[] first)
{
    private NodeFilter[] _filters = first;
    private long? _version;

    /// <summary>False if any node may be stale for these filters.</summary>
    public bool AreKnown(NodeFilter[] filters) =>
        filters.Length == _filters.Length && DifferencesOf(filters).All(static nodes => nodes is not null);

    /// <param name="initial">The nodes to read the first time; null for all.</param>
    public void Read(NodeFilter[] filters, Action<int> read, IEnumerable<int>? initial = null)
    {
        // Marked, so that they stay stale if a filter throws.
        ChangeOrder changes = cluster.Nodes.Changes;
        foreach (int node in DifferencesOf(filters).SelectMany(static nodes => nodes ?? []))
        {
            changes.Mark(node);
        }

        foreach (int node in _version is null && initial is not null ? initial : changes.After(_version ?? 0))
        {
            read(node);
        }

        (_filters, _version) = (filters, changes.Version);
    }

    private IEnumerable<IEnumerable<int>?> DifferencesOf(NodeFilter[] filters) =>
        filters.Zip(_filters, (filter, earlier) => filter.FindDifferences(earlier, cluster));
}
