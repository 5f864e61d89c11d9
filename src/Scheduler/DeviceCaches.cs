using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects.ResourceV1;
using Keelson.Scheduler.Devices;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler;

/// <summary>Watches ResourceClaims, ResourceSlices and DeviceClasses for the scheduler.</summary>
internal sealed class DeviceCaches
{
    private readonly SharedInformer<ResourceClaim> _claims;
    private readonly ClusterChanges _changes;

    public DeviceCaches(SharedInformers informers, ClusterChanges changes)
    {
        (_claims, _changes) = (informers.For<ResourceClaim>(), changes);
        _claims.AddHandler(changes.HandlerOf<ResourceClaim>(
            static claim => $"resourceclaim/{ObjectKey.Of(claim)}", Notify, Notify));
        informers.For<ResourceSlice>().AddHandler(changes.HandlerOf<ResourceSlice>(
            static slice => $"slice/{slice.Metadata.Name}",
            static (scheduler, slice) => scheduler.PutSlice(slice.Metadata.Name, slice),
            static (scheduler, slice) => scheduler.PutSlice(slice.Metadata.Name, null)));
        informers.For<DeviceClass>().AddHandler(changes.HandlerOf<DeviceClass>(
            static value => $"deviceclass/{value.Metadata.Name}",
            static (scheduler, value) => scheduler.PutDeviceClass(value.Metadata.Name, value),
            static (scheduler, value) => scheduler.PutDeviceClass(value.Metadata.Name, null)));
    }

    public ClaimLookup Lookup => new()
    {
        Find = key => _claims.Lister.Find(key.Namespace, key.Name),
        ReachedVersion = () => _claims.ReachedVersion,
    };

    /// <summary>
    /// Returns when the scheduler is sure to learn of every allocation that the leader before it has written. A cache
    /// that lags would offer those devices again.
    /// </summary>
    public async Task CatchUpAsync(ApiClient client, CancellationToken cancellation)
    {
        ObjectList<ResourceClaim> stored = await client.ListAsync<ResourceClaim>("", null, cancellation);
        await _claims.WaitForVersionAsync(
            stored.Items.Select(ClaimLookup.VersionOf).DefaultIfEmpty().Max(), cancellation);
        _changes.Put("resourceclaims", scheduler =>
        {
            foreach (ResourceClaim claim in stored.Items)
            {
                Notify(scheduler, claim);
            }
        });
    }

    private static void Notify(SchedulerCore scheduler, ResourceClaim claim) =>
        scheduler.ResourceClaimChanged(ObjectKey.Of(claim));
}
