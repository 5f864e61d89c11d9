namespace Keelson.Operators;

/// <summary>Common filters for <see cref="OperatorBuilder.For"/> and the sources of a controller.</summary>
public static class UpdateFilters
{
    /// <summary>Passes changes of the spec. Kinds without a generation, such as ConfigMap, never pass.</summary>
    public static bool GenerationChanged(KubernetesObject before, KubernetesObject after) =>
        before.Metadata.Generation != after.Metadata.Generation;
}
