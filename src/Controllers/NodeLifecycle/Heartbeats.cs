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
    private const string LeaseNamespace = "kube-node-lease";

    private readonly ConcurrentDictionary<string, long> _lastSeen = new(StringComparer.Ordinal);

    /// <summary>For a node without a lease, the time counts from the first call.</summary>
    public TimeSpan AgeOf(string node) => time.GetElapsedTime(_lastSeen.GetOrAdd(node, time.GetTimestamp()));

    /// <summary>Restarts the grace period of all nodes.</summary>
    public void Renew()
    {
        foreach (string node in _lastSeen.Keys)
        {
            MarkSeen(node);
        }
    }

    public void Added(Lease value)
    {
        if (value.Metadata.Namespace == LeaseNamespace)
        {
            MarkSeen(value.Metadata.Name);
        }
    }

    public void Updated(Lease before, Lease after)
    {
        if (before.Spec.RenewTime != after.Spec.RenewTime)
        {
            Added(after);
        }
    }

    public void Deleted(Lease last)
    {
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

    private void MarkSeen(string node) => _lastSeen[node] = time.GetTimestamp();
}
