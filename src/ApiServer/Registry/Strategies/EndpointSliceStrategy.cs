using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.Codecs;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/discovery/endpointslice/strategy.go.</summary>
internal sealed class EndpointSliceStrategy : ObjectStrategy
{
    public EndpointSliceStrategy()
    {
        HasGeneration = true;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request) => DropTopology(value);

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before) => DropTopology(value);

    /// <summary>Labels count, because they name the slice's service.</summary>
    public override bool HasSpecChanged(KubernetesObject value, KubernetesObject before) =>
        base.HasSpecChanged(value, before)
        || !MapCodec.AreEqual(value.Metadata.Labels, before.Metadata.Labels, string.Equals);

    /// <summary>The field is only for reading objects written in the previous version.</summary>
    private static void DropTopology(KubernetesObject value) =>
        ((EndpointSlice)value).Endpoints?.ForEach(static endpoint => endpoint.DeprecatedTopology = null);
}
