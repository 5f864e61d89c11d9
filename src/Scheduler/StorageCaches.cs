using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects.StorageV1;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler;

/// <summary>Watches claims, volumes and CSI objects, and tells the scheduler which pods a change may help.</summary>
internal static class StorageCaches
{
    private const string Index = "scheduler";

    public static StorageLookup Follow(SharedInformers informers, ClusterChanges changes)
    {
        ILister<T> Follow<T>(Func<T, string> keyOf, Action<SchedulerCore, T> notify)
            where T : KubernetesObject, IDescribedKind
        {
            informers.For<T>().AddHandler(changes.HandlerOf(keyOf, notify, notify));
            return informers.For<T>().Lister;
        }

        ILister<T> FollowForAll<T>()
            where T : KubernetesObject, IDescribedKind =>
            Follow<T>(static _ => "storage", static (scheduler, _) => scheduler.StorageChanged());

        ILister<T> FollowForNode<T>(Func<T, string> nodeOf)
            where T : KubernetesObject, IDescribedKind => Follow<T>(
                value => $"storage/{nodeOf(value)}", (scheduler, value) => scheduler.StorageChanged(nodeOf(value)));

        informers.For<PersistentVolume>().AddIndex(Index, ClaimOf);
        informers.For<CSIStorageCapacity>().AddIndex(Index, ClassOf);
        informers.For<VolumeAttachment>().AddIndex(Index, NodeOf);
        ILister<PersistentVolumeClaim> claims = Follow<PersistentVolumeClaim>(
            static claim => $"claim/{ObjectKey.Of(claim)}",
            static (scheduler, claim) => scheduler.ClaimChanged(ObjectKey.Of(claim)));
        ILister<PersistentVolume> volumes = Follow<PersistentVolume>(
            static volume => $"volume/{volume.Metadata.Name}",
            static (scheduler, volume) => scheduler.VolumeChanged(volume));
        ILister<StorageClass> classes = FollowForAll<StorageClass>();
        ILister<CSIDriver> drivers = FollowForAll<CSIDriver>();
        ILister<CSINode> nodes = FollowForNode<CSINode>(static node => node.Metadata.Name);
        ILister<CSIStorageCapacity> capacities = FollowForAll<CSIStorageCapacity>();
        ILister<VolumeAttachment> attachments = FollowForNode<VolumeAttachment>(static use => use.Spec.NodeName);
        return new StorageLookup
        {
            Claim = key => claims.Find(key.Namespace, key.Name),
            Volume = name => volumes.Find("", name),
            VolumesOf = claim => volumes.ByIndex(Index, claim.ToString()),
            Class = name => classes.Find("", name),
            Driver = name => drivers.Find("", name),
            Capacities = name => capacities.ByIndex(Index, name),
            DriversOn = name => nodes.Find("", name),
            Attachments = name => attachments.ByIndex(Index, name),
        };
    }

    private static IEnumerable<string> ClaimOf(PersistentVolume volume) =>
        volume.Spec.ClaimRef is { } claim ? [$"{claim.Namespace}/{claim.Name}"] : [];

    private static IEnumerable<string> ClassOf(CSIStorageCapacity capacity) => [capacity.StorageClassName];

    private static IEnumerable<string> NodeOf(VolumeAttachment attachment) => [attachment.Spec.NodeName];
}
