using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/node/strategy.go.</summary>
internal sealed class NodeStrategy() : StatusStrategy<Node>(static (to, from) => to.Status = from.Status)
{
    protected override bool SharesSpec => true;

    /// <summary>A new node keeps the status that its kubelet sends.</summary>
    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        var node = (Node)value;
        node.Spec.ConfigSource = null;
        node.Status.Config = null;
    }

    public override void Complete(KubernetesObject value) => FillAllocatable(((Node)value).Status);

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        base.PrepareUpdate(value, before);
        ((Node)value).Spec.ConfigSource = null;
    }

    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        ((Node)value).Status.Config = null;
        FillAllocatable(((Node)value).Status);
        return base.PrepareStatus(value, before);
    }

    /// <summary>An empty map is stored as a missing one, so it gets the same default, but no field manager.</summary>
    private static void FillAllocatable(NodeStatus status)
    {
        if (status is { Allocatable.Count: 0, Capacity: { } capacity })
        {
            status.Allocatable = new Dictionary<string, Quantity>(capacity);
        }
    }
}
