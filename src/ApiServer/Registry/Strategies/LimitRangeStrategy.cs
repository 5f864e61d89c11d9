using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/limitrange/strategy.go.</summary>
internal sealed class LimitRangeStrategy : ObjectStrategy
{
    public LimitRangeStrategy()
    {
        CreatesOnUpdate = true;
    }

    /// <summary>A generated name suffices.</summary>
    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        if (value.Metadata.Name.Length == 0)
        {
            value.Metadata.Name = Guid.NewGuid().ToString();
        }
    }
}
