using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Defaults;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/replicationcontroller/strategy.go.</summary>
internal sealed class ReplicationControllerStrategy : StatusStrategy<ReplicationController>
{
    public ReplicationControllerStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        HasGeneration = true;
        NameUse = PodNames;
        Dependents = GarbageCollectionPolicy.OrphanDependents;
    }

    /// <summary>Labels default to those of the stored template, which a status update need not send.</summary>
    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        var after = (ReplicationController)base.PrepareStatus(value, before);
        if (!Deletion.IsComplete(after, before, this))
        {
            ReplicationControllerDefaults.Apply(after);
        }

        return after;
    }
}
