using Keelson.Base;
using Keelson.Client;
using Keelson.Objects.Selection;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Queue;

/// <summary>Pods that wait for a node, in the order in which they are tried (scheduler, backend/queue).</summary>
internal sealed class PodQueue(ExponentialBackoff backoff)
{
    /// <summary>Even without a change that may help, pods are tried again after this time.</summary>
    private static readonly TimeSpan UnschedulableMax = TimeSpan.FromMinutes(5);

    /// <summary>The least time between two searches for such pods, each of which reads the whole queue.</summary>
    private static readonly TimeSpan FlushInterval = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, QueuedPod> _pods = new(StringComparer.Ordinal);

    // Lazy deletion: a pod that has moved on stays in its old heap until it reaches the top.
    private readonly PriorityQueue<QueuedPod, (int, TimeSpan, long)> _active = new();
    private readonly PriorityQueue<QueuedPod, TimeSpan> _backoff = new();

    /// <summary>Unschedulable pods with claims, so that a storage change need not scan all pods.</summary>
    private readonly HashSet<QueuedPod> _claimants = [];

    /// <summary>Unschedulable pods that need devices.</summary>
    private readonly HashSet<QueuedPod> _deviceUsers = [];

    private readonly SetMap<PodProfile, QueuedPod> _unschedulable = new();
    private long _sequence;

    /// <summary>When to look for pods that have been unschedulable for too long; null if none is.</summary>
    private TimeSpan? _flushAt;

    public int Count => _pods.Count;

    public QueuedPod? Find(string uid) => _pods.GetValueOrDefault(uid);

    /// <summary>
    /// Adds a pod, or replaces what is known of it. A change may be what lets it fit: it is tried again.
    /// </summary>
    public void Put(Pod pod, PodProfile profile, TimeSpan now)
    {
        if (!_pods.TryGetValue(pod.Metadata.Uid, out QueuedPod? queued))
        {
            queued = new QueuedPod(pod, profile, now, backoff);
            _pods[queued.Uid] = queued;
        }
        else if (queued.Queue == QueueKind.None)
        {
            (queued.Pod, queued.Profile) = (pod, profile);
            return;
        }

        bool isChanged = queued.Queue is QueueKind.None or QueueKind.Gated || queued.Profile != profile
            || (queued.UsesDevices && !DeviceClaims.NamesOf(queued.Pod).SequenceEqual(DeviceClaims.NamesOf(pod)));
        if (isChanged || pod.Spec.SchedulingGates is { Count: > 0 })
        {
            _unschedulable.Remove(queued.Profile, queued);
        }

        (queued.Pod, queued.Profile) = (pod, profile);
        if (pod.Spec.SchedulingGates is { Count: > 0 })
        {
            queued.Queue = QueueKind.Gated;
        }
        else if (isChanged)
        {
            Ready(queued, now);
        }
    }

    public void Remove(string uid)
    {
        if (_pods.Remove(uid, out QueuedPod? queued))
        {
            queued.Queue = QueueKind.None;
            _claimants.Remove(queued);
            _deviceUsers.Remove(queued);
            _unschedulable.Remove(queued.Profile, queued);
        }
    }

    /// <summary>
    /// Takes the pod to try next; null if none is ready. It returns by <see cref="Retry"/> or waits by
    /// <see cref="AddUnschedulable"/>.
    /// </summary>
    public QueuedPod? Take(TimeSpan now)
    {
        if (_flushAt <= now)
        {
            Flush(now);
        }

        while (_backoff.TryPeek(out QueuedPod? due, out TimeSpan until) && until <= now)
        {
            _backoff.Dequeue();
            if (due.Queue == QueueKind.Backoff)
            {
                Activate(due);
            }
        }

        while (_active.TryDequeue(out QueuedPod? queued, out _))
        {
            if (queued.Queue == QueueKind.Active)
            {
                queued.Queue = QueueKind.None;
                return queued;
            }
        }

        return null;
    }

    /// <summary>The attempt failed for another, possibly transient, reason.</summary>
    public void Retry(QueuedPod queued, TimeSpan now)
    {
        queued.BackOff(now);
        Ready(queued, now);
    }

    /// <summary>If the pod is unschedulable, it is tried again.</summary>
    public void Wake(string uid, TimeSpan now)
    {
        if (Find(uid) is { Queue: QueueKind.Unschedulable } queued)
        {
            Ready(queued, now);
        }
    }

    /// <summary>The cluster has changed: pods that it may help are tried again.</summary>
    /// <param name="helps">Called once for pods with the same needs.</param>
    public void Wake(Func<PodProfile, bool> helps, TimeSpan now)
    {
        QueuedPod[] helped = [.. _unschedulable.Keys.Where(helps).SelectMany(profile => _unschedulable[profile])];
        Array.ForEach(helped, queued => Ready(queued, now));
    }

    /// <summary>No node can run the pod: it waits for a change that may help.</summary>
    public void AddUnschedulable(QueuedPod queued, TimeSpan now)
    {
        queued.BackOff(now);
        Postpone(queued, now);
    }

    /// <summary>
    /// Sets a pod aside without a failed attempt, so that it is tried as soon as the change has come.
    /// </summary>
    public void Postpone(QueuedPod queued, TimeSpan now)
    {
        queued.MarkUnschedulable(now);
        if (queued.UsesDevices)
        {
            _deviceUsers.Add(queued);
        }

        _unschedulable.Add(queued.Profile, queued);
        _flushAt ??= now + UnschedulableMax;
        if (PodClaims.HasAny(queued.Pod))
        {
            _claimants.Add(queued);
        }
    }

    /// <summary>Claims or volumes have changed: the pods that have such a claim are tried again.</summary>
    public void WakeClaimants(Func<ObjectKey, bool> helps, TimeSpan now) =>
        WakeAmong(_claimants, queued => PodClaims.KeysOf(queued.Pod).Any(helps), now);

    public void WakeDeviceUsers(Func<QueuedPod, bool> helps, TimeSpan now) => WakeAmong(_deviceUsers, helps, now);

    /// <summary>How long until a pod that is not ready now may become ready; null if none is waiting.</summary>
    public TimeSpan? NextIn(TimeSpan now)
    {
        TimeSpan? next = _backoff.TryPeek(out _, out TimeSpan until) && !(_flushAt < until) ? until : _flushAt;
        return _active.Count > 0 || next < now ? TimeSpan.Zero : next - now;
    }

    private void WakeAmong(HashSet<QueuedPod> pods, Func<QueuedPod, bool> helps, TimeSpan now)
    {
        foreach (QueuedPod queued in pods.Where(pod => pod.Queue == QueueKind.Unschedulable && helps(pod)))
        {
            Ready(queued, now);
        }

        pods.RemoveWhere(static pod => pod.Queue != QueueKind.Unschedulable);
    }

    private void Flush(TimeSpan now)
    {
        _flushAt = null;
        foreach (QueuedPod queued in _pods.Values.Where(static pod => pod.Queue == QueueKind.Unschedulable))
        {
            TimeSpan due = queued.UnschedulableAt + UnschedulableMax;
            if (due <= now)
            {
                Ready(queued, now);
            }
            else if (!(_flushAt < due))
            {
                _flushAt = due > now + FlushInterval ? due : now + FlushInterval;
            }
        }
    }

    private void Ready(QueuedPod queued, TimeSpan now)
    {
        _unschedulable.Remove(queued.Profile, queued);
        if (queued.BackoffUntil <= now)
        {
            Activate(queued);
            return;
        }

        queued.Queue = QueueKind.Backoff;
        _backoff.Enqueue(queued, queued.BackoffUntil);
    }

    private void Activate(QueuedPod queued)
    {
        queued.Queue = QueueKind.Active;
        _active.Enqueue(queued, (-queued.Profile.Needs.Priority, queued.Added, _sequence++));
    }
}
