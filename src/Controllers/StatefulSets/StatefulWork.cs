using Keelson.Controllers.History;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.StatefulSets;

/// <summary>
/// What happens next to a StatefulSet's pods (kubernetes, pkg/controller/statefulset/stateful_set_control.go): missing
/// ones come, lowest first; then surplus ones go, highest first; then outdated ones are replaced, highest first.
/// </summary>
/// <param name="pods">The set's pods by their ordinals.</param>
internal sealed class StatefulWork(StatefulSet set, Dictionary<long, Pod> pods, StatefulClaims claims, Moment now)
{
    private const int CreationsMax = 250;

    private readonly Ordinals _wanted = Ordinals.Of(set);
    private readonly bool _isOrdered = set.Spec.PodManagementPolicy != "Parallel";
    private readonly List<Write> _writes = [];
    private readonly List<Write> _creations = [];
    private readonly List<PlannedEvent> _events = [];

    /// <param name="revision">The name of the latest.</param>
    /// <param name="make">Makes the pod of an ordinal.</param>
    public Plan ToPlan(string revision, Func<long, Pod> make)
    {
        if (Fill(make) && Shrink() && _writes.Count + _creations.Count == 0
            && set.Spec.UpdateStrategy.Type != "OnDelete")
        {
            Roll(revision);
        }

        return new Plan { Writes = [.. _writes, .. _creations], Events = _events };
    }

    /// <returns>Whether the next step may follow.</returns>
    private bool Fill(Func<long, Pod> make)
    {
        for (long ordinal = _wanted.Start; ordinal < _wanted.End && _creations.Count < CreationsMax; ordinal++)
        {
            if (pods.TryGetValue(ordinal, out Pod? pod))
            {
                SyncPod(pod);
            }
            else
            {
                Start(make(ordinal));
            }

            if (_isOrdered && !IsAvailable(pod))
            {
                return false;
            }
        }

        return true;
    }

    private void Start(Pod pod)
    {
        if (claims.AreStale(pod))
        {
            return;
        }

        Write creation = StatefulPods.Create(set, pod);
        if (claims.FindTerminating(pod) is { } terminating)
        {
            _events.Add(creation.Refused!.With($"pvc {terminating} is being deleted"));
            return;
        }

        Write[] missing = [.. claims.CreateMissing(pod)];
        Write[] retained = [.. claims.Retain(pod)];
        // Creations share groups, so that a quota is hit once. But one for claims must not stop a pod that has its own.
        string group = missing.Length > 0 ? "new claims" : retained.Length > 0 ? pod.Metadata.Name : "new pods";
        _writes.AddRange(InGroup(group, [.. missing, .. retained]));
        _events.AddRange(claims.Conflicts(pod));
        _creations.AddRange(InGroup(group, [creation]));
    }

    private void SyncPod(Pod pod)
    {
        if (PodStates.HasEnded(pod))
        {
            Delete(pod);
        }
        else if (pod.Status.Phase == "Pending" && pod.Metadata.DeletionTimestamp is null)
        {
            Add(pod, claims.CreateMissing(pod).Concat(claims.Retain(pod)));
        }
        else if (!_isOrdered || IsAvailable(pod))
        {
            Add(pod, claims.Retain(pod).Select(write => StatefulPods.WithEvents(write, set, pod, "Update")));
            Add(pod, StatefulPods.Repair(set, pod));
        }
    }

    /// <returns>Whether the next step may follow.</returns>
    private bool Shrink()
    {
        Pod[] surplus =
        [
            .. pods.Where(pair => !_wanted.Has(pair.Key)).OrderByDescending(static pair => pair.Key)
                .Select(static pair => pair.Value),
        ];
        // A claim that shall go with its pod has to belong to it before the pod goes.
        Array.ForEach(surplus, pod => Add(pod, claims.Retain(pod)));
        if (!_isOrdered)
        {
            Array.ForEach(surplus, Delete);
            return true;
        }

        // Of several pods that are not available, only the lowest may go.
        if (surplus is [var highest, .. var lower] && (IsAvailable(highest) || Array.TrueForAll(lower, IsAvailable)))
        {
            Delete(highest);
        }

        return surplus.Length == 0;
    }

    private void Roll(string revision)
    {
        long lowest = _wanted.Start + (set.Spec.UpdateStrategy.RollingUpdate?.Partition ?? 0);
        for (long ordinal = _wanted.End - 1; ordinal >= lowest && pods.TryGetValue(ordinal, out Pod? pod); ordinal--)
        {
            if (ControllerRevisions.LabelOf(pod) != revision)
            {
                Delete(pod);
                return;
            }

            if (!IsAvailable(pod))
            {
                return;
            }
        }
    }

    private void Delete(Pod pod)
    {
        if (pod.Metadata.DeletionTimestamp is null)
        {
            Add(pod, [StatefulPods.Delete(set, pod)]);
        }
    }

    private void Add(Pod pod, IEnumerable<Write> writes) => _writes.AddRange(InGroup(pod.Metadata.Name, writes));

    /// <summary>Only the policy Parallel lets one ordinal go on when another is stuck.</summary>
    private IEnumerable<Write> InGroup(string group, IEnumerable<Write> writes) =>
        _isOrdered ? writes : writes.Select(write => write with { Group = group });

    private bool IsAvailable(Pod? pod) => pod is { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
        && PodStates.UntilAvailable(pod, set.Spec.MinReadySeconds, now) == TimeSpan.Zero;
}
