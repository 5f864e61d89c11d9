using Keelson.Base.Seams;
using Keelson.Client;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Queue;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler;

/// <summary>
/// The scheduler without network or clock: it is fed cluster changes and returns one decision per pod. A pod counts on
/// its node as soon as it is decided, so that later decisions take it into account. Used by one thread.
/// </summary>
internal sealed partial class SchedulerCore(
    SchedulerConfiguration settings, IRandom random, StorageLookup? storage = null)
{
    /// <summary>The longest that unschedulable pods wait for changes to be checked.</summary>
    private static readonly TimeSpan WakeInterval = TimeSpan.FromSeconds(1);

    private readonly ClusterState _cluster = new();
    private readonly PodQueue _queue = new(settings.Backoff);
    private readonly Dictionary<string, SchedulerProfile> _rules =
        settings.Profiles.ToDictionary(static profile => profile.Name, StringComparer.Ordinal);

    private readonly WorkloadCache<NodeRefusals> _refusals = new();

    /// <summary>Bound here, but not yet seen as bound.</summary>
    private readonly HashSet<string> _assumed = new(StringComparer.Ordinal);

    /// <summary>Room reserved for nominated pods whose victims are still terminating; by the pod's uid.</summary>
    private readonly Dictionary<string, PodRow> _nominated = new(StringComparer.Ordinal);

    /// <summary>Nodes that may now fit pods that they did not fit before.</summary>
    private readonly HashSet<int> _freedNodes = [];

    private readonly FreeVolumes _freeVolumes = new();

    /// <summary>Claims that may be usable now.</summary>
    private readonly HashSet<ObjectKey> _claims = [];

    private bool _hasStorageGrown;

    /// <summary>Pods have come or gone, or nodes have joined or left the domains in which pods are counted.</summary>
    private bool _haveNeighboursChanged;

    /// <summary>An anti-affinity that kept pods from a whole domain may have ended.</summary>
    private bool _mayAnyNodeFit;

    private TimeSpan _wokenAt;

    /// <summary>The disruption budgets of a namespace.</summary>
    public Func<string, IReadOnlyList<PodDisruptionBudget>> Budgets { get; init; } = static _ => [];

    /// <summary>Selects the pods that belong together with a pod; null if there are none.</summary>
    public Func<Pod, LabelSelector?> SiblingsOf { get; init; } = static _ => null;

    private Reservations Reservations => field ??= new(storage ?? new StorageLookup(), PutVolume);

    public void PutNode(Node node)
    {
        long before = _cluster.Nodes.RuleChanges.Version;
        Node? old = _cluster.Nodes.Find(node.Metadata.Name);
        int slot = _cluster.Nodes.Put(node);
        if (_cluster.Nodes.RuleChanges.Version > before)
        {
            NodeChanged(slot);
        }
        else if (!ResourcesOf(old!).DeepEquals(ResourcesOf(node)))
        {
            _freedNodes.Add(slot);
        }
    }

    public void RemoveNode(string node)
    {
        if (_cluster.Nodes.Remove(node) is { } slot)
        {
            NodeChanged(slot);
        }

        Reservations.TouchNode(node);
    }

    public void PutNamespace(string ns, IReadOnlyDictionary<string, string>? labels)
    {
        if (_cluster.Counts.PutNamespace(ns, labels))
        {
            (_haveNeighboursChanged, _mayAnyNodeFit) = (true, true);
        }
    }

    public void ClaimChanged(ObjectKey claim)
    {
        _claims.Add(claim);
        Reservations.Touch(claim);
        foreach (string user in _cluster.UsersOf(claim))
        {
            _cluster.Nodes.Changes.Mark(_cluster.FindPod(user)!.Node);
        }
    }

    public void VolumeChanged(PersistentVolume volume)
    {
        Reservations.Touch(ObjectKey.Of(volume));
        _hasStorageGrown |= volume.Spec.ClaimRef is null;
        if (volume.Spec.ClaimRef is { } claim)
        {
            ClaimChanged(new ObjectKey(claim.Namespace, claim.Name));
        }
    }

    /// <summary>Something that may help any pod with a claim.</summary>
    public void StorageChanged() => _hasStorageGrown = true;

    /// <summary>The drivers or attachments of a node have changed.</summary>
    public void StorageChanged(string node)
    {
        _cluster.Nodes.Touch(node);
        StorageChanged();
    }

    public void PutPod(Pod pod, TimeSpan now)
    {
        string uid = pod.Metadata.Uid;
        if (pod.Status.Phase is "Succeeded" or "Failed")
        {
            RemovePod(uid);
        }
        else if (pod.Spec.NodeName.Length > 0)
        {
            Forget(uid);
            PutBound(pod);
        }
        else if (pod.Metadata.DeletionTimestamp is not null || !_rules.ContainsKey(pod.Spec.SchedulerName))
        {
            RemovePod(uid);
        }
        else if (_assumed.Contains(uid))
        {
            // Keep the latest version, in case the pod returns to the queue.
            _queue.Find(uid)!.Pod = pod;
        }
        else
        {
            PodProfile profile = ProfileOf(pod, SiblingsOf(pod));
            UpdateNomination(pod, profile);
            _queue.Put(pod, profile, now);
        }
    }

    public void RemovePod(string uid)
    {
        Forget(uid);
        RemoveNomination(uid);
    }

    /// <summary>The decision could not be written, or only in part.</summary>
    public void WriteFailed(Decision decision, TimeSpan now)
    {
        switch (decision)
        {
            case Decision.Bind:
                BindFailed(decision.Pod, now);
                break;
            case Decision.Reserve reserve:
                ReserveFailed(reserve.Reservation, now);
                break;
            case Decision.Preempt:
                _queue.Find(decision.Pod.Metadata.Uid)?.Victims = null;
                _queue.Wake(decision.Pod.Metadata.Uid, now);
                break;
            case Decision.Claim claim:
                ClaimsWritten(claim.Reservation, isWritten: false, now);
                break;
            case Decision.Wait or Decision.Deallocate:
                _queue.Wake(decision.Pod.Metadata.Uid, now);
                break;
        }
    }

    /// <summary>The pod could not be bound: it is tried again after a backoff.</summary>
    public void BindFailed(Pod pod, TimeSpan now)
    {
        if (_assumed.Remove(pod.Metadata.Uid) && _queue.Find(pod.Metadata.Uid) is { } queued)
        {
            Devices.Remove(pod.Metadata.Uid);
            RemoveNomination(pod.Metadata.Uid);
            _queue.Retry(queued, now);
        }
    }

    /// <summary>The writes for a pod's volumes have failed. Ignored if the pod has a newer reservation.</summary>
    public void ReserveFailed(Reservation reservation, TimeSpan now)
    {
        string uid = reservation.Pod.Metadata.Uid;
        if (Reservations.Find(uid) == reservation && Reservations.Remove(uid))
        {
            _hasStorageGrown = true;
            BindFailed(reservation.Pod, now);
        }
    }

    /// <summary>
    /// Gives up what an earlier term has reserved, because another leader may have given that room and those devices
    /// away since. The ends of that term's writes must have been reported, and the claims must be current.
    /// </summary>
    public void BeginTerm(TimeSpan now)
    {
        foreach (string uid in _assumed.Order(StringComparer.Ordinal).ToArray())
        {
            if (Reservations.Find(uid) is { } volumes)
            {
                ReserveFailed(volumes, now);
            }
            else if (Devices.Find(uid) is { } devices)
            {
                BindFailed(devices.Pod, now);
            }
        }

        Tracker.ForgetUnsettled();
    }

    /// <summary>Decides about the next pod; null if none is ready. After a failure the pod is tried again.</summary>
    public Decision? Next(TimeSpan now)
    {
        if (((Reservations.Deadline is null ? null : EndReservation(now)) ?? EndDeviceReservation(now)) is { } ended)
        {
            return ended;
        }

        if (now - _wokenAt >= WakeInterval)
        {
            Wake(now);
        }

        QueuedPod? queued = _queue.Take(now);
        if (queued is null && (_freedNodes.Count > 0 || _claims.Count > 0 || _hasStorageGrown || HasDeviceNews))
        {
            Wake(now);
            queued = _queue.Take(now);
        }

        return queued is null ? null : Decide(queued, now, () => Schedule(queued, now));
    }

    /// <summary>When a pod that is not bound yet was queued, and how often it has failed since.</summary>
    public (TimeSpan Added, int Failures)? FindAttempts(Pod pod) =>
        _queue.Find(pod.Metadata.Uid) is { } queued ? (queued.Added, queued.Attempts) : null;

    /// <summary>How long until <see cref="Next"/> may find a pod without further changes; null for never.</summary>
    public TimeSpan? NextIn(TimeSpan now)
    {
        TimeSpan? ready = _queue.NextIn(now);
        if (new[] { Reservations.Deadline, Devices.Deadline }.Min() - now is { } left && !(ready < left))
        {
            ready = left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }

        if (!_haveNeighboursChanged || _queue.Count == 0)
        {
            return ready;
        }

        // The next check of pending changes may wake a pod.
        TimeSpan wake = _wokenAt + WakeInterval - now;
        return ready < wake ? ready : wake > TimeSpan.Zero ? wake : TimeSpan.Zero;
    }

    private static bool HasAntiAffinity(PodProfile pod) => pod.Needs.PodAffinity.AntiAffinity.Length > 0;

    private static NodeStatus ResourcesOf(Node node) =>
        new()
        {
            Allocatable = node.Status.Allocatable,
            Capacity = node.Status.Capacity,
            DeclaredFeatures = node.Status.DeclaredFeatures,
        };

    private PodProfile ProfileOf(Pod pod, LabelSelector? siblings) =>
        _cluster.ProfileOf(pod, siblings, _rules.GetValueOrDefault(pod.Spec.SchedulerName));

    private void PutBound(Pod pod)
    {
        LabelSelector? siblings = SiblingsOf(pod);
        PodRow? before = _cluster.FindPod(pod.Metadata.Uid);
        PodProfile profile =
            before?.Profile.Needs.Matches(pod, siblings) == true ? before.Profile : ProfileOf(pod, siblings);
        if (before is not null && (_cluster.Nodes.Names[before.Node] != pod.Spec.NodeName || before.Profile != profile))
        {
            Release(before);
        }

        _cluster.Put(pod, profile, pod.Spec.NodeName);
        _haveNeighboursChanged = true;
    }

    private void PutVolume(string name, PersistentVolume? volume)
    {
        if (_freeVolumes.Put(name, volume) is [_, ..] hosts)
        {
            foreach (int node in _cluster.TopologyOf(WellKnown.HostnameLabel).WithValues(hosts).Slots)
            {
                _cluster.Nodes.Changes.Mark(node);
            }
        }
    }

    private Decision? EndReservation(TimeSpan now)
    {
        if (Reservations.TakeEnded(_cluster.Nodes.Find, now, out string? error) is not { } ended)
        {
            return null;
        }

        Pod pod = _queue.Find(ended.Pod.Metadata.Uid)!.Pod;
        if (error is null)
        {
            return ClaimOrBind(pod, ended.Node);
        }

        _hasStorageGrown = true;
        BindFailed(pod, now);
        return new Decision.GiveUp(pod, $"running PreBind plugin \"VolumeBinding\": binding volumes: {error}");
    }

    private Decision? Decide(QueuedPod queued, TimeSpan now, Func<Decision?> attempt)
    {
        // Room reserved for this pod, or for lower-priority pods, counts as free for it.
        List<PodRow> withdrawn =
        [
            .. _nominated.Values.Where(row => row.Uid == queued.Uid || row.Priority < queued.Profile.Needs.Priority),
        ];
        withdrawn.ForEach(row => _cluster.RemovePod(row.Uid));
        try
        {
            return attempt();
        }
        catch (SchedulingException failure)
        {
            _queue.Retry(queued, now);
            return new Decision.GiveUp(queued.Pod, failure.Message);
        }
        catch
        {
            _queue.Retry(queued, now);
            throw;
        }
        finally
        {
            PutBack(withdrawn, queued.Uid);
        }
    }

    /// <summary>Reserves room again for the nominations that outlast a decision, and releases the rest.</summary>
    private void PutBack(List<PodRow> withdrawn, string decided)
    {
        if (_nominated.TryGetValue(decided, out PodRow? own))
        {
            _cluster.Add(own);
        }

        foreach (PodRow row in withdrawn)
        {
            if (row.Uid != decided && _nominated.ContainsKey(row.Uid))
            {
                _cluster.Add(row);
            }
            else if (_cluster.FindPod(row.Uid)?.Node != row.Node)
            {
                Release(row);
            }
        }
    }

    /// <summary>
    /// Less important pods that were nominated for the node may not fit beside this one, so they start over (scheduler,
    /// framework/preemption: prepareCandidate).
    /// </summary>
    private void Nominate(PodRow pod, TimeSpan now)
    {
        foreach (PodRow other in _nominated.Values.Where(
            other => other.Node == pod.Node && other.Priority < pod.Priority).ToArray())
        {
            _nominated.Remove(other.Uid);
            _queue.Wake(other.Uid, now);
        }

        _nominated[pod.Uid] = pod;
    }

    /// <summary>
    /// Lets a nomination follow its pod, or takes one over from an earlier leader. A status that was seen before does
    /// not count: the nomination may have been dropped since.
    /// </summary>
    private void UpdateNomination(Pod pod, PodProfile profile)
    {
        string named = pod.Status.NominatedNodeName;
        string node = _nominated.TryGetValue(pod.Metadata.Uid, out PodRow? own) ? _cluster.Nodes.Names[own.Node]
            : named == _queue.Find(pod.Metadata.Uid)?.Pod.Status.NominatedNodeName ? ""
            : named;
        if (node.Length > 0)
        {
            _cluster.RemovePod(pod.Metadata.Uid);
            var row = new PodRow(pod.Metadata.Uid, profile, _cluster.Nodes.SlotOf(node))
            {
                Pod = pod,
                IsNominated = true,
            };
            _nominated[row.Uid] = row;
            _cluster.Add(row);
        }
    }

    /// <summary>
    /// Waiting is of no use on a node that the pod cannot have anyway, and where that is because it has died, the
    /// victims never leave (scheduler, plugins/defaultpreemption: PodEligibleToPreemptOthers).
    /// </summary>
    private bool AwaitsVictims(QueuedPod queued, Preemption preemption, NodeFilter[] filters) =>
        _nominated.TryGetValue(queued.Uid, out PodRow? own)
        && preemption.IsResolvable(filters, own.Node)
        && _cluster.Nodes.Pods[own.Node].Exists(other => queued.Victims?.Contains(other.Uid) == true
            || (other.IsPreempted && other.Priority < queued.Profile.Needs.Priority));

    /// <summary>The pod has left the queue.</summary>
    private void Forget(string uid)
    {
        _queue.Remove(uid);
        _assumed.Remove(uid);
        Devices.Remove(uid);
        _hasStorageGrown |= Reservations.Remove(uid);
        if (_nominated.Remove(uid))
        {
            RemoveNomination(uid);
        }
    }

    /// <summary>Releases a nomination; other pods may have been waiting for that room.</summary>
    private void RemoveNomination(string uid)
    {
        if (_cluster.RemovePod(uid) is { } row)
        {
            Release(row);
        }
    }

    /// <summary>The pod is no longer there as it was, which may help those that wait.</summary>
    private void Release(PodRow row)
    {
        _freedNodes.Add(row.Node);
        _claims.UnionWith(PodClaims.KeysOf(row.Pod));
        _haveNeighboursChanged = true;
        _mayAnyNodeFit |= HasAntiAffinity(row.Profile);
    }

    /// <summary>The node has come or gone, or has other labels or taints.</summary>
    private void NodeChanged(int node)
    {
        _freedNodes.Add(node);
        _haveNeighboursChanged = true;
        _mayAnyNodeFit |= _cluster.Nodes.Pods[node].Exists(static row => HasAntiAffinity(row.Profile));
    }

    /// <summary>Requeues the unschedulable pods that the changes since the last check may help.</summary>
    private void Wake(TimeSpan now)
    {
        _wokenAt = now;
        if (HasDeviceNews)
        {
            WakeDeviceUsers(now);
        }

        if (_claims.Count > 0 || _hasStorageGrown)
        {
            _queue.WakeClaimants(claim => _hasStorageGrown || _claims.Contains(claim), now);
            _claims.Clear();
            _hasStorageGrown = false;
        }

        if (_freedNodes.Count > 0 || _haveNeighboursChanged)
        {
            _queue.Wake(MayFit, now);
            _freedNodes.Clear();
            (_haveNeighboursChanged, _mayAnyNodeFit) = (false, false);
        }
    }

    private bool MayFit(PodProfile pod)
    {
        // The room reserved for a nominated pod would look occupied here, even to that pod.
        if (_nominated.Values.Any(row => row.Profile == pod && _freedNodes.Contains(row.Node)))
        {
            return true;
        }

        // Rules about other pods can be satisfied by a change on any node.
        if (_haveNeighboursChanged
            && (pod.Needs.RequiredSpread.Length > 0 || pod.Needs.PodAffinity.Affinity.Length > 0))
        {
            return true;
        }

        NodeFilter[] filters = NodeFilters.For(pod, _cluster);
        // Anti-affinity bars whole domains, so a change on one node can open another.
        bool fits = _mayAnyNodeFit || (_freedNodes.Count > 0 && HasAntiAffinity(pod))
            ? Placement.FindAll(pod, []).Length > 0
            : _freedNodes.Any(filters.Admit);
        var preemption = new Preemption(_cluster, budgets: static _ => [], own: []);
        return fits || _freedNodes.Any(node => preemption.CanMakeRoom(pod, filters, node));
    }
}
