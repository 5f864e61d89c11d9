using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Storage;

/// <summary>Simple checks of claims and volumes, and writes that fail if the object has changed.</summary>
internal static class StorageWrites
{
    /// <summary>
    /// How often to repeat an event: events expire after an hour, and a waiting object should always show why.
    /// </summary>
    public static readonly TimeSpan EventInterval = TimeSpan.FromMinutes(20);

    public static bool NeedsExpansion(PersistentVolumeClaim claim) => claim.Status.Phase == "Bound"
        && VolumeMatching.RequestOf(claim) > (claim.Status.Capacity?.GetValueOrDefault("storage") ?? default);

    public static Write.Update Change<T>(T value, Action<T> change)
        where T : KubernetesObject => new(Copy(value, change));

    public static Write.UpdateStatus ChangeStatus<T>(T value, Action<T> change)
        where T : KubernetesObject => new(Copy(value, change));

    /// <summary>Nothing if the volume is in that phase.</summary>
    public static Write[] SetPhase(PersistentVolume volume, string phase) => volume.Status.Phase == phase
        ? []
        : [ChangeStatus(volume, copy => (copy.Status.Phase, copy.Status.Message) = (phase, ""))];

    public static string? Annotation(this KubernetesObject value, string key) =>
        value.Metadata.Annotations?.GetValueOrDefault(key);

    public static bool HasFinalizer(this KubernetesObject value, string finalizer) =>
        value.Metadata.Finalizers?.Contains(finalizer) == true;

    public static Write.Update RemoveFinalizer(KubernetesObject value, string finalizer) =>
        Change(value, copy => copy.Metadata.Finalizers!.RemoveAll(name => name == finalizer));

    private static T Copy<T>(T value, Action<T> change)
        where T : KubernetesObject
    {
        var copy = (T)value.Clone();
        change(copy);
        return copy;
    }
}
