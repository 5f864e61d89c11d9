using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Deployments;

/// <summary>Reconciles Deployments by <see cref="DeploymentPlan"/>.</summary>
internal sealed class DeploymentController : IController
{
    private readonly ILister<Deployment> _deployments;
    private readonly Children<Deployment, ReplicaSet> _sets;
    private readonly ILister<ReplicaSet> _allSets;
    private readonly Indexer<Pod> _pods;

    public DeploymentController(Watches watches)
    {
        _deployments = watches.Follow<Deployment>();
        _allSets = watches.Read<ReplicaSet>().Lister;
        _sets = watches.FollowChildren<Deployment, ReplicaSet>(_deployments, static owner => owner.Spec.Selector);
        _pods = watches.Read<Pod>().Indexer;
        watches.ReadByController<Pod>();
        watches.Follow<Pod>(WaitingFor);
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _deployments.Find(key.Namespace, key.Name) is { } deployment
            ? DeploymentPlan.Of(
                deployment,
                _sets.WithOrphans(deployment),
                _sets.Of(deployment).SelectMany(set => _pods.ByIndex(ControllerIndex.Name, set.Metadata.Uid)),
                name => _allSets.Find(key.Namespace, name) is not null,
                now) with
            {
                Size = deployment.Spec.Strategy.Type != "Recreate" ? 0
                    : _sets.Of(deployment).Sum(set => _pods.Count(ControllerIndex.Name, set.Metadata.Uid)),
            }
            : Plan.Nothing;

    /// <summary>
    /// A Deployment that recreates its pods waits until the last old one is gone, which no ReplicaSet shows.
    /// </summary>
    private IEnumerable<ObjectKey> WaitingFor(Pod pod) =>
        Ownership.OwnerReferences.ControllerOf(pod) is { Kind: "ReplicaSet" } reference
        && _allSets.Find(pod.Metadata.Namespace, reference.Name) is { } set
        && _sets.OwnerOf(set) is { Spec.Strategy.Type: "Recreate" } deployment
            ? [ObjectKey.Of(deployment)]
            : [];
}
