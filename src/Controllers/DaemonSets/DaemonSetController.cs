using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Controllers.History;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.DaemonSets;

/// <summary>Reconciles DaemonSets by <see cref="DaemonSetPlan"/>.</summary>
internal sealed class DaemonSetController : IController
{
    private readonly ILister<DaemonSet> _sets;
    private readonly ILister<Node> _nodes;
    private readonly ILister<ControllerRevision> _allRevisions;
    private readonly Children<DaemonSet, ControllerRevision> _revisions;
    private readonly Children<DaemonSet, Pod> _pods;
    private readonly ConcurrentDictionary<ObjectKey, (string Uid, long Generation, FailureBackoff Backoff)> _failures =
        [];

    public DaemonSetController(Watches watches)
    {
        _sets = watches.Follow<DaemonSet>();
        _allRevisions = watches.Read<ControllerRevision>().Lister;
        _revisions = watches.FollowChildren<DaemonSet, ControllerRevision>(_sets, static set => set.Spec.Selector);
        _pods = watches.FollowChildren<DaemonSet, Pod>(_sets, static set => set.Spec.Selector);
        SharedInformer<Node> nodes = watches.Read<Node>();
        _nodes = nodes.Lister;
        nodes.AddHandler(new NodeChanges((before, after) =>
        {
            foreach (DaemonSet set in _sets.List().Where(set => DaemonNode.IsAffected(set, before, after)))
            {
                watches.Add(ObjectKey.Of(set));
            }
        }));
    }

    public string EventSource => "daemonset-controller";

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        _failures.TryRemove(key, out (string Uid, long Generation, FailureBackoff Backoff) known);
        if (_sets.Find(key.Namespace, key.Name) is not { } set)
        {
            return Plan.Nothing;
        }

        // A change to the set may fix the failure, so it is tried at once.
        bool isSame = known.Uid == set.Metadata.Uid && known.Generation == set.Metadata.Generation;
        FailureBackoff backoff = isSame ? known.Backoff : new FailureBackoff();
        _failures[key] = (set.Metadata.Uid, set.Metadata.Generation, backoff);
        var history = ControllerRevisions.Of(
            DaemonSetPlan.OwnerOf(set), _revisions.WithOrphans(set), name => _allRevisions.Find(key.Namespace, name));
        IReadOnlyList<Node> nodes = _nodes.List();
        Plan plan = DaemonSetPlan.Of(set, history, (nodes, _pods.WithOrphans(set)), backoff, now);
        return plan with { Size = nodes.Count };
    }
}
