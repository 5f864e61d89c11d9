using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.ReplicaSets;

/// <summary>Reconciles ReplicaSets by <see cref="ReplicaPlan"/>.</summary>
internal sealed class ReplicaSetController : IController
{
    private readonly ILister<ReplicaSet> _sets;
    private readonly Children<ReplicaSet, Pod> _pods;
    private readonly ILister<ReplicaSet> _siblings;

    public ReplicaSetController(Watches watches)
    {
        _sets = watches.Follow<ReplicaSet>();
        _siblings = watches.ReadByController<ReplicaSet>();
        _pods = watches.FollowChildren<ReplicaSet, Pod>(_sets, static set => set.Spec.Selector);
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _sets.Find(key.Namespace, key.Name) is { } set
            ? ReplicaPlan.Of(ReplicaOwner.Of(set), _pods.WithOrphans(set), RelatedPods(set), now) with
            {
                Size = _pods.CountOf(set),
            }
            : Plan.Nothing;

    /// <summary>All pods of the Deployment that the ReplicaSet belongs to.</summary>
    private IEnumerable<Pod> RelatedPods(ReplicaSet set) =>
        OwnerReferences.ControllerOf(set) is { } deployment
            ? _siblings.ByIndex(ControllerIndex.Name, deployment.Uid).SelectMany(_pods.Of)
            : _pods.Of(set);
}
