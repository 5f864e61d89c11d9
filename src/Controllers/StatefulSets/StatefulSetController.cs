using Keelson.Client.Caches;
using Keelson.Controllers.History;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.StatefulSets;

/// <summary>Reconciles StatefulSets by <see cref="StatefulSetPlan"/>.</summary>
internal sealed class StatefulSetController : IController
{
    private readonly ILister<StatefulSet> _sets;
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<ControllerRevision> _allRevisions;
    private readonly Children<StatefulSet, ControllerRevision> _revisions;
    private readonly Children<StatefulSet, Pod> _pods;

    public StatefulSetController(Watches watches)
    {
        _sets = watches.Follow<StatefulSet>();
        _claims = watches.Follow<PersistentVolumeClaim>(SetsNamedIn);
        _allRevisions = watches.Read<ControllerRevision>().Lister;
        _revisions = watches.FollowChildren<StatefulSet, ControllerRevision>(_sets, static set => set.Spec.Selector);
        _pods = watches.FollowChildren<StatefulSet, Pod>(_sets, static set => set.Spec.Selector);
    }

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        if (_sets.Find(key.Namespace, key.Name) is not { } set)
        {
            return Plan.Nothing;
        }

        var history = ControllerRevisions.Of(
            StatefulSetPlan.OwnerOf(set), _revisions.WithOrphans(set), name => _allRevisions.Find(key.Namespace, name));
        Plan plan =
            StatefulSetPlan.Of(set, history, _pods.WithOrphans(set), name => _claims.Find(key.Namespace, name), now);
        return plan with { Size = _pods.CountOf(set) };
    }

    /// <summary>A claim is called template-set-ordinal, and the first two may have dashes of their own.</summary>
    private IEnumerable<ObjectKey> SetsNamedIn(PersistentVolumeClaim claim)
    {
        string[] words = claim.Metadata.Name.Split('-');
        return Enumerable.Range(1, Math.Max(0, words.Length - 2))
            .Select(first => new ObjectKey(claim.Metadata.Namespace, string.Join('-', words[first..^1])))
            .Where(key => _sets.Find(key.Namespace, key.Name) is not null);
    }
}
