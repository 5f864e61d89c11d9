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

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        base.PrepareUpdate(value, before);
        ((Node)value).Spec.ConfigSource = null;
    }

    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        ((Node)value).Status.Config = null;
        return base.PrepareStatus(value, before);
    }
}
