using Keelson.Client;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.NodeAgent.Devices;

/// <summary>
/// Has drivers prepare the ResourceClaims of pods, and release each after the last pod of the node that uses it
/// (kubernetes, pkg/kubelet/cm/dra/manager.go).
/// </summary>
internal sealed class ClaimPreparation(ApiClient client, ResourceDrivers drivers, DeviceRecords records)
{
    private readonly KeyedLock _claims = new();

    /// <summary>For each new sandbox: what a driver has prepared does not outlast a restart of the machine.</summary>
    /// <exception cref="IOException">The pod has to wait.</exception>
    public async Task PrepareAsync(Pod pod, CancellationToken cancellation)
    {
        if (pod.Spec.ResourceClaims?.Find(entry => DeviceClaims.IsAwaited(pod, entry)) is { } awaited)
        {
            throw new IOException($"the ResourceClaim for {awaited.Name} is not created yet");
        }

        foreach (string name in DeviceClaims.NamesOf(pod))
        {
            DeviceRecord.Claim claim = await ReadAsync(pod, name, cancellation);
            await _claims.RunAsync(claim.Uid, () => PrepareAsync(pod.Metadata.Uid, claim, cancellation), cancellation);
        }
    }

    /// <exception cref="IOException">A driver has failed. What others have released is not asked for again.</exception>
    public async Task ReleaseAsync(string pod, CancellationToken cancellation)
    {
        foreach (DeviceRecord.Claim claim in records[pod].Claims)
        {
            await _claims.RunAsync(claim.Uid, () => ReleaseAsync(pod, claim, cancellation), cancellation);
        }
    }

    private async Task<DeviceRecord.Claim> ReadAsync(Pod pod, string name, CancellationToken cancellation)
    {
        ResourceClaim claim = await client.GetAsync<ResourceClaim>(pod.Metadata.Namespace, name, cancellation);
        bool isGenerated = pod.Spec.ResourceClaims?.Exists(entry => entry.ResourceClaimName == name) != true;
        string? error = (isGenerated ? DeviceClaims.FaultOfGenerated(pod, claim) : null)
            ?? (DeviceClaims.IsReservedFor(claim, pod) ? null
                : $"pod {pod.Metadata.Name} ({pod.Metadata.Uid}) is not allowed to use ResourceClaim {name} "
                + $"({claim.Metadata.Uid})");
        return error is not null ? throw new IOException(error) : new(
            claim.Metadata.Namespace,
            name,
            claim.Metadata.Uid,
            [.. DeviceClaims.ResultsOf(claim).Select(static result => result.Driver).Distinct()],
            [
                .. DeviceClaims.ResultsOf(claim).Where(
                    static result => result is { AdminAccess: not true, ShareID: null })
                    .Select(static result => DeviceClaims.IdOf(result.Driver, result.Pool, result.Device)),
            ],
            []);
    }

    private async Task PrepareAsync(string pod, DeviceRecord.Claim claim, CancellationToken cancellation)
    {
        // A pod that was deleted by force loses its devices in the cluster before its containers have ended.
        if (ClaimsOfOthers(pod).FirstOrDefault(other => other.Uid == claim.Uid
            ? !other.Exclusive.SequenceEqual(claim.Exclusive)
            : other.Exclusive.Intersect(claim.Exclusive).Any()) is { } former)
        {
            throw new IOException(
                $"the devices of ResourceClaim {former.Namespace}/{former.Name} are not released yet");
        }

        ResourceDriver[] plugins = [.. claim.Drivers.Select(drivers.Get)];
        // The claim is recorded first: a call that fails may have prepared something all the same.
        Put(pod, claim.Uid, claim);
        List<DeviceRecord.Device> devices = [];
        foreach (ResourceDriver driver in plugins)
        {
            devices.AddRange(await driver.PrepareAsync(claim, cancellation));
        }

        Put(pod, claim.Uid, claim with { Devices = devices });
    }

    private async Task ReleaseAsync(string pod, DeviceRecord.Claim claim, CancellationToken cancellation)
    {
        foreach (string driver in ClaimsOfOthers(pod).Any(other => other.Uid == claim.Uid) ? [] : claim.Drivers)
        {
            await drivers.Get(driver).UnprepareAsync(claim, cancellation);
        }

        Put(pod, claim.Uid, null);
    }

    private IEnumerable<DeviceRecord.Claim> ClaimsOfOthers(string pod) =>
        records.OthersThan(pod).SelectMany(static other => other.Claims);

    private void Put(string pod, string uid, DeviceRecord.Claim? claim) => records.Put(pod, records[pod] with
    {
        Claims = [.. records[pod].Claims.Where(other => other.Uid != uid), .. claim is null ? [] : new[] { claim }],
    });
}
