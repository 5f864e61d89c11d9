using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.DaemonSets;

/// <summary>
/// Which nodes get a pod and which pods go (kubernetes, pkg/controller/daemon: podsShouldBeOnNode, rollingUpdate). An
/// update goes on only when every node has what it should have.
/// </summary>
internal sealed class DaemonWork
{
    private const int ChangesMax = 250;

    private readonly DaemonSet _set;
    private readonly DaemonPods _template;
    private readonly Moment _now;
    private readonly List<string> _toCreate = [];
    private readonly List<Pod> _toDelete = [];

    private DaemonWork(DaemonSet set, DaemonPods template, Moment now) =>
        (_set, _template, _now) = (set, template, now);

    private List<PlannedEvent> Events { get; } = [];

    private List<TimeSpan?> Delays { get; } = [];

    private RollingUpdateDaemonSet? Rolling =>
        _set.Spec.UpdateStrategy is { Type: "RollingUpdate" } strategy ? strategy.RollingUpdate : null;

    private bool Surges => PodShares.Of(Rolling?.MaxSurge, 1, roundsUp: true) > 0;

    public static Plan Of(
        DaemonSet set, DaemonPods template, List<DaemonNode> nodes, FailureBackoff backoff, Moment now)
    {
        var work = new DaemonWork(set, template, now);
        backoff.Expire(now);
        nodes.ForEach(node => work.SyncNode(node, backoff));
        if (work is { _toCreate.Count: 0, _toDelete.Count: 0, Rolling: { } rolling })
        {
            int wanted = nodes.Count(static node => node.IsWanted);
            if (work.Surges)
            {
                work.RollWithSurge(nodes, wanted, PodShares.Of(rolling.MaxSurge, wanted, roundsUp: true));
            }
            else
            {
                work.Replace(nodes, Math.Max(1, PodShares.Of(rolling.MaxUnavailable, wanted, roundsUp: true)));
            }
        }

        // Deletions come first: they may make room in a quota.
        return new Plan
        {
            Writes =
            [
                .. work._toDelete.Take(ChangesMax).Select(pod => PodWrites.Delete(set, pod)),
                .. work._toCreate.Take(ChangesMax).Select(node => PodWrites.Create(set, template.For(node))),
            ],
            Events = work.Events,
            RequeueAfter = work.Delays.Min(),
        };
    }

    private void SyncNode(DaemonNode node, FailureBackoff backoff)
    {
        if (!node.MayKeep)
        {
            _toDelete.AddRange(node.Staying);
            return;
        }

        foreach (Pod ended in node.Staying.Where(PodStates.HasEnded))
        {
            Clear(ended, node.Name, backoff);
        }

        Pod[] active = [.. node.Pods.Where(PodStates.IsActive)];
        if (node.IsWanted && (Surges ? active.Length : node.Pods.Count) == 0)
        {
            _toCreate.Add(node.Name);
        }
        else if (active.Length > 1)
        {
            _toDelete.AddRange(Surges ? Superseded(active) : active.Skip(1));
        }
    }

    private void Clear(Pod ended, string node, FailureBackoff backoff)
    {
        bool hasFailed = ended.Status.Phase == "Failed";
        TimeSpan delay = hasFailed ? backoff.Take(node, _now) : TimeSpan.Zero;
        if (delay > TimeSpan.Zero)
        {
            Delays.Add(delay);
            return;
        }

        string which = $"daemon pod {ended.Metadata.Namespace}/{ended.Metadata.Name} on node {node}";
        Events.Add(hasFailed
            ? PlannedEvent.Warning(_set, "FailedDaemonPod", $"Found failed {which}, will try to kill it")
            : PlannedEvent.Normal(_set, "SucceededDaemonPod", $"Found succeeded {which}, will try to delete it"));
        _toDelete.Add(ended);
    }

    /// <summary>One new pod stays, and one old pod for as long as it serves in its place.</summary>
    private IEnumerable<Pod> Superseded(Pod[] active)
    {
        Pod? updated = Array.Find(active, _template.IsUpdated);
        Pod? old = Array.Find(active, pod => !_template.IsUpdated(pod));
        bool keepsOld = old is not null && (updated is null || (PodStates.IsReady(old) && !IsAvailable(updated)));
        return active.Where(pod => !ReferenceEquals(pod, updated) && !(keepsOld && ReferenceEquals(pod, old)));
    }

    /// <summary>Old pods that are not available go at once, others as far as the limit allows.</summary>
    private void Replace(List<DaemonNode> nodes, int maxUnavailable)
    {
        int unavailable = nodes.Count(node => node.Staying.ToArray() is not [var only] || !IsAvailable(only));
        ILookup<bool, Pod> old = Outdated(nodes).Select(static entry => entry.Pod).ToLookup(IsAvailable);
        _toDelete.AddRange(old[false].Concat(old[true].Take(maxUnavailable - unavailable)));
    }

    /// <summary>
    /// Old pods that are not available get a successor at once, others as far as the limit allows. Those on nodes that
    /// get no successor go when enough others are available.
    /// </summary>
    private void RollWithSurge(List<DaemonNode> nodes, int wanted, int maxSurge)
    {
        int surging = nodes.Count(static node => node.Staying.Skip(1).Any());
        int available = nodes.Count(node => node.Staying.Any(IsAvailable));
        ILookup<(bool IsWanted, bool IsAvailable), (DaemonNode Node, Pod Pod)> old =
            Outdated(nodes).ToLookup(entry => (entry.Node.IsWanted, IsAvailable(entry.Pod)));
        _toCreate.AddRange(old[(true, false)].Concat(old[(true, true)].Take(maxSurge - surging))
            .Select(static entry => entry.Node.Name));
        _toDelete.AddRange(old[(false, false)].Concat(old[(false, true)].Take(available - wanted))
            .Select(static entry => entry.Pod));
    }

    /// <summary>The nodes whose only pod is an old one.</summary>
    private IEnumerable<(DaemonNode Node, Pod Pod)> Outdated(List<DaemonNode> nodes) =>
        nodes.Where(node => node.Staying.ToArray() is [var only] && !_template.IsUpdated(only))
            .Select(static node => (node, node.Staying.First()));

    private bool IsAvailable(Pod pod) =>
        PodStates.UntilAvailable(pod, _set.Spec.MinReadySeconds, _now) == TimeSpan.Zero;
}
