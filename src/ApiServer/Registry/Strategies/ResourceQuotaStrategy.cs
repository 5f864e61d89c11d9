using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/resourcequota/strategy.go.</summary>
internal sealed class ResourceQuotaStrategy : StatusStrategy<ResourceQuota>
{
    public ResourceQuotaStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        ReturnsDeleted = true;
    }
}
