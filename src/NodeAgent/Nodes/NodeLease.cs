using Keelson.NodeAgent.Context;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.MetaV1;

namespace Keelson.NodeAgent.Nodes;

/// <summary>The Lease that serves as a node's heartbeat (client-go, component-helpers/apimachinery/lease).</summary>
internal sealed class NodeLease(AgentContext agent)
{
    /// <summary>The control plane considers the node dead this long after the last renewal.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(40);

    private Lease? _lease;

    /// <param name="owner">The node that owns a newly created lease; if null, it is fetched when needed.</param>
    public async Task RenewAsync(Node? owner, CancellationToken cancellation)
    {
        Lease lease = _lease
            ?? await agent.Client.FindAsync<Lease>(WellKnown.NodeLeaseNamespace, agent.NodeName, cancellation)
            ?? New(owner ?? await agent.Client.GetAsync<Node>("", agent.NodeName, cancellation));
        lease.Spec.HolderIdentity = agent.NodeName;
        lease.Spec.LeaseDurationSeconds = (int)Duration.TotalSeconds;
        lease.Spec.RenewTime = agent.Time.GetUtcNow();
        // After an error the lease is read again.
        _lease = null;
        _lease = lease.Metadata.ResourceVersion.Length > 0
            ? await agent.Client.UpdateAsync(lease, cancellation)
            : await agent.Client.CreateAsync(lease, cancellation);
    }

    private static Lease New(Node owner)
    {
        var lease = new Lease();
        lease.Metadata.Name = owner.Metadata.Name;
        lease.Metadata.Namespace = WellKnown.NodeLeaseNamespace;
        lease.Metadata.OwnerReferences =
        [
            new OwnerReference
            {
                ApiVersion = "v1",
                Kind = "Node",
                Name = owner.Metadata.Name,
                Uid = owner.Metadata.Uid,
            },
        ];
        return lease;
    }
}
