using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/scheduling/priorityclass/strategy.go.</summary>
internal sealed class PriorityClassStrategy : ObjectStrategy
{
    public PriorityClassStrategy()
    {
        HasGeneration = true;
    }

    /// <summary>Only the description can change, which concerns no controller.</summary>
    public override bool HasSpecChanged(KubernetesObject value, KubernetesObject before) => false;
}
