using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.ResourceV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/resource/resourceslice/strategy.go.</summary>
internal sealed class ResourceSliceStrategy : ObjectStrategy
{
    private readonly TimeProvider _time;

    public ResourceSliceStrategy(TimeProvider time)
    {
        _time = time;
        HasGeneration = true;
        ReturnsDeleted = true;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request) => SetTimes(value, before: null);

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before) => SetTimes(value, before);

    public override IEnumerable<string> Warn(KubernetesObject value, FeatureSet features) =>
        features.Has(Feature.DriverNameWarning)
        && ((ResourceSlice)value).Spec.Driver is var name && name.Any(char.IsUpper)
            ? [$"spec.driver: driver names should be lowercase; \"{name}\" contains uppercase characters"]
            : [];

    private static IEnumerable<(string Device, DeviceTaint Taint)> TaintsOf(KubernetesObject? slice) =>
        from device in (slice as ResourceSlice)?.Spec.Devices ?? []
        from taint in device.Taints ?? []
        select (device.Name, taint);

    /// <summary>Tolerations count from this time, so a taint that was there keeps it.</summary>
    private void SetTimes(KubernetesObject value, KubernetesObject? before)
    {
        ILookup<(string, string, string), DateTimeOffset?> known = TaintsOf(before).ToLookup(
            static each => (each.Device, each.Taint.Key, each.Taint.Effect), static each => each.Taint.TimeAdded);
        foreach ((string device, DeviceTaint taint) in TaintsOf(value))
        {
            taint.TimeAdded ??= known[(device, taint.Key, taint.Effect)].FirstOrDefault() ?? ObjectLifecycle.Now(_time);
        }
    }
}
