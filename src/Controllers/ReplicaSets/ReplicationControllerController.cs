using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.ReplicaSets;

/// <summary>Reconciles ReplicationControllers, which are the older ReplicaSets, by <see cref="ReplicaPlan"/>.</summary>
internal sealed class ReplicationControllerController : IController
{
    private readonly ILister<ReplicationController> _controllers;
    private readonly Children<ReplicationController, Pod> _pods;

    public ReplicationControllerController(Watches watches)
    {
        _controllers = watches.Follow<ReplicationController>();
        _pods = watches.FollowChildren<ReplicationController, Pod>(
            _controllers, static controller => LabelSelectors.OfLabels(controller.Spec.Selector));
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _controllers.Find(key.Namespace, key.Name) is { } controller
            ? ReplicaPlan.Of(ReplicaOwner.Of(controller), _pods.WithOrphans(controller), _pods.Of(controller), now) with
            {
                Size = _pods.CountOf(controller),
            }
            : Plan.Nothing;
}
