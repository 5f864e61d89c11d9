using Keelson.Client;
using Keelson.Objects.ResourceV1;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Devices;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;
using Keelson.Scheduler.Queue;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler;

// Dynamic resource allocation: a pod's devices are chosen with its node, and written before it is bound.
internal sealed partial class SchedulerCore
{
    /// <summary>ResourceClaims that have come, gone, or got or lost their devices.</summary>
    private readonly HashSet<ObjectKey> _resourceClaims = [];

    private bool _haveDevicesChanged;

    public ClaimLookup Claims { private get; init; } = new();

    private DeviceCatalog Catalog => field ??= new() { NodeChanged = _cluster.Nodes.Touch };

    private ClaimTracker Tracker => field ??= new(Claims) { Usage = { PoolChanged = Catalog.Touch } };

    private DeviceReservations Devices => field ??= new(Tracker);

    private bool HasDeviceNews => _haveDevicesChanged || Tracker.HasFreed || _resourceClaims.Count > 0;

    public void PutSlice(string slice, ResourceSlice? value)
    {
        Catalog.PutSlice(slice, value);
        _haveDevicesChanged = true;
    }

    public void PutDeviceClass(string deviceClass, DeviceClass? value)
    {
        Catalog.PutClass(deviceClass, value);
        _haveDevicesChanged = true;
        if (_cluster.Nodes.PutDeviceResources(Catalog.ExtendedResources.Keys))
        {
            (_haveNeighboursChanged, _mayAnyNodeFit) = (true, true);
        }
    }

    public void ResourceClaimChanged(ObjectKey claim)
    {
        Tracker.Refresh(claim);
        Devices.Touch(claim);
        _resourceClaims.Add(claim);
    }

    /// <summary>The writes for a pod's claims have ended.</summary>
    public void ClaimsWritten(DeviceReservation reservation, bool isWritten, TimeSpan now)
    {
        if (Devices.EndWrite(reservation, isWritten, now) && !isWritten)
        {
            BindFailed(reservation.Pod, now);
        }
    }

    /// <summary>Only a claim that no other pod has can give up its devices.</summary>
    private static bool IsOnlyFor(ResourceClaim claim, Pod pod) =>
        (claim.Status.ReservedFor ?? []).TrueForAll(user => user.Uid == pod.Metadata.Uid);

    /// <summary>Null if the pod needs no devices, on any node.</summary>
    private PodDevices? ReadDevices(Pod pod, PodNeeds needs)
    {
        bool hasAny = pod.Spec.ResourceClaims is [_, ..] || (needs.Extended.Length > 0
            && Array.Exists(needs.Extended, resource => Catalog.ExtendedResources.ContainsKey(resource.Name)));
        if (!hasAny || !needs.Rules.Filters(SchedulerPlugins.DynamicResources))
        {
            return null;
        }

        Tracker.RefreshUnseen();
        return new PodDevices(pod, Tracker, Catalog);
    }

    /// <summary>A claim whose devices are on a node that cannot take the pod starts over.</summary>
    private Decision.Deallocate? TryDeallocate(Pod pod, DeviceFilter? devices, string reason) =>
        devices?.Unreachable.FirstOrDefault(use => !Tracker.IsHeld(use.Key) && IsOnlyFor(use.Claim, pod))
            is { } stranded
            ? new(pod, stranded.Claim, $"{reason} {FitReport.Deallocated}")
            : null;

    /// <summary>The pod has its node and its volumes.</summary>
    private Decision ClaimOrBind(Pod pod, string node)
    {
        if (Devices.Find(pod.Metadata.Uid) is not { } reservation)
        {
            return new Decision.Bind(pod, node);
        }

        reservation.IsBeingWritten = true;
        return new Decision.Claim(reservation);
    }

    private Decision? EndDeviceReservation(TimeSpan now)
    {
        if (Devices.TakeEnded(now, out string? error, out ResourceClaim? culprit) is not { } ended)
        {
            return null;
        }

        Pod pod = _queue.Find(ended.Pod.Metadata.Uid)!.Pod;
        if (error is null)
        {
            return new Decision.Bind(pod, ended.Node);
        }

        BindFailed(pod, now);
        string reason = $"running PreBind plugin \"DynamicResources\": {error}";
        return culprit is not null && IsOnlyFor(culprit, pod)
            ? new Decision.Deallocate(pod, culprit, reason)
            : new Decision.GiveUp(pod, reason);
    }

    private void WakeDeviceUsers(TimeSpan now)
    {
        bool helpsAll = _haveDevicesChanged || Tracker.HasFreed;
        _queue.WakeDeviceUsers(queued => helpsAll || NamesChangedClaim(queued), now);
        (_haveDevicesChanged, Tracker.HasFreed) = (false, false);
        _resourceClaims.Clear();
    }

    private bool NamesChangedClaim(QueuedPod queued) => DeviceClaims.NamesOf(queued.Pod)
        .Any(claim => _resourceClaims.Contains(new ObjectKey(queued.Pod.Metadata.Namespace, claim)));
}
