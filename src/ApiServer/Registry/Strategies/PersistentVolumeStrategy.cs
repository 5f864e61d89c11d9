using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/persistentvolume/strategy.go.</summary>
internal sealed class PersistentVolumeStrategy : StatusStrategy<PersistentVolume>
{
    private readonly TimeProvider _time;

    public PersistentVolumeStrategy(TimeProvider time)
        : base(static (to, from) => to.Status = from.Status)
    {
        _time = time;
        ReturnsDeleted = true;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request) =>
        ((PersistentVolume)value).Status = new PersistentVolumeStatus
        {
            Phase = "Pending",
            LastPhaseTransitionTime = value.Metadata.CreationTimestamp,
        };

    /// <summary>Records when the phase changed, unless the client sent a time.</summary>
    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        KubernetesObject after = base.PrepareStatus(value, before);
        PersistentVolumeStatus status = ((PersistentVolume)after).Status;
        PersistentVolumeStatus old = ((PersistentVolume)before).Status;
        bool isDated = status.LastPhaseTransitionTime is { } date && date != old.LastPhaseTransitionTime;
        if (status.Phase != old.Phase && !isDated)
        {
            status.LastPhaseTransitionTime = ObjectLifecycle.Now(_time);
        }

        status.LastPhaseTransitionTime ??= old.LastPhaseTransitionTime;
        return after;
    }
}
