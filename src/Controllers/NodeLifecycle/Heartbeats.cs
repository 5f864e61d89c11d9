using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeLifecycle;

/// <summary>
/// When each node last sent a heartbeat, by this process's monotonic clock: wall clocks may be wrong or jump. A
/// heartbeat is a renewal of the node's lease, or a new time in its status. It queues no key, because it needs no
/// action.
/// </summary>
internal sealed class Heartbeats(TimeProvider time) : IObjectHandler<Lease>, IObjectHandler<Node>
{
    private readonly ConcurrentDictionary<string, long> _lastSeen = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, DateTimeOffset?> _renewals = new(StringComparer.Ordinal);

    /// <summary>
    /// Counts from the first call at the earliest, so the time that a starting controller waits for its caches is not
    /// held against the node.
    /// </summary>
    public TimeSpan AgeOf(string node) => time.GetElapsedTime(_lastSeen.GetOrAdd(node, time.GetTimestamp()));

    /// <summary>Restarts the grace period of all nodes.</summary>
    public void Renew()
    {
        foreach (string node in _lastSeen.Keys)
        {
            MarkSeen(node);
        }
    }

    /// <summary>Restarts a node's grace period.</summary>
    public void MarkSeen(string node)
    {
        if (_lastSeen.TryGetValue(node, out long before))
        {
            _lastSeen.TryUpdate(node, time.GetTimestamp(), before);
        }
    }

    /// <summary>Takes a lease from the cache or from the API server.</summary>
    public void Observe(Lease lease)
    {
        string node = lease.Metadata.Name;
        if (lease.Metadata.Namespace == WellKnown.NodeLeaseNamespace
            && _renewals.GetValueOrDefault(node) != lease.Spec.RenewTime)
        {
            MarkSeen(node);
            _renewals[node] = lease.Spec.RenewTime;
        }
    }

    public void Added(Lease value) => Observe(value);

    public void Updated(Lease before, Lease after) => Observe(after);

    public void Deleted(Lease last)
    {
        if (last.Metadata.Namespace == WellKnown.NodeLeaseNamespace)
        {
            _renewals.TryRemove(last.Metadata.Name, out _);
        }
    }

    public void Added(Node value) => MarkSeen(value.Metadata.Name);

    public void Updated(Node before, Node after)
    {
        if (TimeOf(before) != TimeOf(after))
        {
            MarkSeen(after.Metadata.Name);
        }
    }

    public void Deleted(Node last) => _lastSeen.TryRemove(last.Metadata.Name, out _);

    private static DateTimeOffset? TimeOf(Node node) =>
        node.Status.Conditions?.Find(static condition => condition.Type == "Ready")?.LastHeartbeatTime;
}
