using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Configs;

/// <summary>The ConfigMaps and Secrets that a pod's spec names.</summary>
internal static class PodReferences
{
    /// <summary>The ConfigMaps that the container's environment variables come from.</summary>
    public static IEnumerable<string> ConfigMapsOf(Container container) =>
        (container.EnvFrom ?? []).Select(static source => source.ConfigMapRef?.Name)
            .Concat((container.Env ?? []).Select(static variable => variable.ValueFrom?.ConfigMapKeyRef?.Name))
            .OfType<string>().Distinct();

    /// <inheritdoc cref="ConfigMapsOf(Container)"/>
    public static IEnumerable<string> SecretsOf(Container container) =>
        (container.EnvFrom ?? []).Select(static source => source.SecretRef?.Name)
            .Concat((container.Env ?? []).Select(static variable => variable.ValueFrom?.SecretKeyRef?.Name))
            .OfType<string>().Distinct();

    /// <summary>The ConfigMaps that the start of any container needs.</summary>
    public static IEnumerable<string> ConfigMapsOf(PodSpec spec) =>
        ContainerRules.AllOf(spec).SelectMany(ConfigMapsOf).Distinct();

    /// <summary>The Secrets that the start of any container needs, for variables or to pull its image.</summary>
    public static IEnumerable<string> SecretsOf(PodSpec spec) =>
        ContainerRules.AllOf(spec).SelectMany(SecretsOf).Union(PullSecretsOf(spec));

    public static IEnumerable<string> PullSecretsOf(PodSpec spec) =>
        (spec.ImagePullSecrets ?? []).Select(static reference => reference.Name).Where(static name => name.Length > 0)
            .Distinct();

    /// <summary>Null if the object is missing and optional.</summary>
    /// <exception cref="ConfigException">A required object is missing.</exception>
    public static T? Find<T>(IReadOnlyDictionary<string, T> objects, string kind, string name, bool? isOptional)
        where T : class =>
        objects.TryGetValue(name, out T? found) || isOptional == true
            ? found
            : throw new ConfigException($"{kind} \"{name}\" not found");
}
