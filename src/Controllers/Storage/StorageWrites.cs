using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Storage;

/// <summary>Small changes of claims and volumes. Each fails if the object has changed meanwhile.</summary>
internal static class StorageWrites
{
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
        Change(value, copy => copy.Metadata.Finalizers!.RemoveAll(one => one == finalizer));

    private static T Copy<T>(T value, Action<T> change)
        where T : KubernetesObject
    {
        var copy = (T)value.Clone();
        change(copy);
        return copy;
    }
}
