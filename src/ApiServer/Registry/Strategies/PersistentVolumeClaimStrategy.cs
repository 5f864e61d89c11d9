using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/persistentvolumeclaim/strategy.go.</summary>
internal sealed class PersistentVolumeClaimStrategy : StatusStrategy<PersistentVolumeClaim>
{
    public PersistentVolumeClaimStrategy()
        : base(static (to, from) => to.Status = from.Status) => ReturnsDeleted = true;

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        var claim = (PersistentVolumeClaim)value;
        claim.Status = new PersistentVolumeClaimStatus { Phase = "Pending" };
        VolumeDataSources.Complete(claim.Spec, before: null);
    }

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        base.PrepareUpdate(value, before);
        VolumeDataSources.Complete(((PersistentVolumeClaim)value).Spec, ((PersistentVolumeClaim)before).Spec);
    }
}
