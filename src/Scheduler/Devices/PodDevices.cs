using Keelson.Client;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Devices;

/// <summary>The ResourceClaims of a pod (scheduler, plugins/dynamicresources: PreFilter).</summary>
internal sealed class PodDevices
{
    private readonly List<ResourceClaim> _pending = [];

    public PodDevices(Pod pod, ClaimTracker tracker, DeviceCatalog catalog)
    {
        Pod = pod;
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach (PodResourceClaim entry in pod.Spec.ResourceClaims ?? [])
        {
            IsEarly |= DeviceClaims.IsAwaited(pod, entry);
            if (DeviceClaims.FindName(pod, entry) is { } name && seen.Add(name))
            {
                Add(new ObjectKey(pod.Metadata.Namespace, name), isGenerated: entry.ResourceClaimName is null, tracker);
            }
        }

        Requests = [.. _pending.SelectMany(claim => RequestAlternative.Of(claim, catalog))];
        Problem ??= Requests.SelectMany(static ways => ways).FirstOrDefault(static ask => ask.Class is null) is { } ask
            ? $"request {ask.Name}: device class {ask.ClassName} does not exist"
            : null;
    }

    public Pod Pod { get; }

    /// <summary>A claim is still being made from its template. The controller reports if that fails.</summary>
    public bool IsEarly { get; private set; }

    /// <summary>Why no node at all can run the pod; null if some may.</summary>
    public string? Problem { get; private set; }

    /// <summary>The claims that have their devices.</summary>
    public List<(ClaimUse Use, NodeReach Reach)> Allocated { get; } = [];

    public IReadOnlyList<ResourceClaim> Pending => _pending;

    /// <summary>The requests of the pending claims.</summary>
    public RequestAlternative[][] Requests { get; }

    private void Add(ObjectKey key, bool isGenerated, ClaimTracker tracker)
    {
        if (tracker.Find(key) is not { } claim)
        {
            IsEarly |= isGenerated;
            Problem ??= $"could not find ResourceClaim \"{key}\"";
            return;
        }

        Problem ??= claim.Metadata.DeletionTimestamp is not null ? $"resourceclaim \"{key.Name}\" is being deleted"
            : isGenerated ? DeviceClaims.FaultOfGenerated(Pod, claim)
            : null;
        if (tracker.FindUse(claim) is { } use)
        {
            Allocated.Add((use, new NodeReach(null, use.Allocation.NodeSelector)));
        }
        else
        {
            _pending.Add(claim);
        }
    }
}
