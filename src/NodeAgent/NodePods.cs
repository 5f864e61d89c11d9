using Keelson.Client.Caches;
using Keelson.NodeAgent.Workers;

namespace Keelson.NodeAgent;

/// <summary>
/// Dispatches pods to the agents of their nodes. All agents of a process share one, so that a thousand simulated nodes
/// need one watch and handle each event once.
/// </summary>
public sealed class NodePods : IObjectHandler<Pod>
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, NodeEntry> _nodes = new(StringComparer.Ordinal);

    /// <param name="pods">The pods of all nodes, or only of the nodes whose agents use this object.</param>
    public NodePods(SharedInformer<Pod> pods)
    {
        pods.AddHandler(this);
    }

    /// <inheritdoc/>
    public void Added(Pod value) => Dispatch(value, isDeleted: false);

    /// <inheritdoc/>
    public void Updated(Pod before, Pod after)
    {
        if (before.Metadata.Uid != after.Metadata.Uid)
        {
            // The deletion was missed, and another pod has the name.
            Dispatch(before, isDeleted: true);
        }

        Dispatch(after, isDeleted: false);
    }

    /// <inheritdoc/>
    public void Deleted(Pod last) => Dispatch(last, isDeleted: true);

    /// <summary>From now on the receiver gets the pods of the node, first those that it has.</summary>
    internal void Connect(string node, IPodReceiver receiver)
    {
        lock (_gate)
        {
            NodeEntry entry = EntryOf(node);
            entry.Receiver = receiver;
            // Pods that an earlier agent admitted come first, so that new ones cannot take their resources.
            foreach (Pod pod in entry.Pods.Values.OrderBy(static pod => pod.Status.StartTime is null)
                .ThenBy(static pod => pod.Metadata.CreationTimestamp))
            {
                receiver.Receive(pod, isDeleted: false);
            }
        }
    }

    internal void Disconnect(string node)
    {
        lock (_gate)
        {
            EntryOf(node).Receiver = null;
        }
    }

    private void Dispatch(Pod pod, bool isDeleted)
    {
        if (pod.Spec.NodeName.Length == 0)
        {
            return;
        }

        lock (_gate)
        {
            NodeEntry entry = EntryOf(pod.Spec.NodeName);
            if (isDeleted)
            {
                entry.Pods.Remove(pod.Metadata.Uid);
            }
            else
            {
                entry.Pods[pod.Metadata.Uid] = pod;
            }

            entry.Receiver?.Receive(pod, isDeleted);
            if (entry is { Receiver: null, Pods.Count: 0 })
            {
                _nodes.Remove(pod.Spec.NodeName);
            }
        }
    }

    private NodeEntry EntryOf(string node)
    {
        if (!_nodes.TryGetValue(node, out NodeEntry? entry))
        {
            _nodes[node] = entry = new NodeEntry();
        }

        return entry;
    }

    private sealed class NodeEntry
    {
        public Dictionary<string, Pod> Pods { get; } = new(StringComparer.Ordinal);

        public IPodReceiver? Receiver { get; set; }
    }
}
