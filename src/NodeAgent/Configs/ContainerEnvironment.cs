using System.Text;

namespace Keelson.NodeAgent.Configs;

/// <summary>
/// The environment variables of a container (kubernetes, pkg/kubelet/kubelet_pods.go: makeEnvironmentVariables).
/// </summary>
internal static class ContainerEnvironment
{
    /// <returns>In the order of the spec, services last.</returns>
    /// <exception cref="ConfigException">Something that a variable needs is missing.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> Of(Pod pod, Container container, PodInputs inputs)
    {
        var inherited = new OrderedDictionary<string, string>();
        foreach (Service service in inputs.Services.Where(service => IsKnownTo(pod, service)))
        {
            foreach ((string name, string value) in ServiceVariables.Of(service))
            {
                inherited[name] = value;
            }
        }

        foreach ((string name, string value) in inputs.DeviceVariables)
        {
            inherited[name] = value;
        }

        var variables = new OrderedDictionary<string, string>();
        foreach (EnvFromSource source in container.EnvFrom ?? [])
        {
            AddAll(variables, pod, source, inputs);
        }

        string? ValueOf(string name) =>
            variables.TryGetValue(name, out string? own) ? own : inherited.GetValueOrDefault(name);
        foreach (EnvVar variable in container.Env ?? [])
        {
            string? value = variable.ValueFrom is { } source && variable.Value.Length == 0
                ? ValueFrom(source, pod, container, inputs)
                : VariableExpansion.Expand(variable.Value, ValueOf);
            if (value is not null)
            {
                variables[variable.Name] = value;
            }
        }

        return [.. variables, .. inherited.Where(pair => !variables.ContainsKey(pair.Key))];
    }

    /// <summary>
    /// Every container gets variables for the API server, and for its namespace's services unless that is disabled.
    /// </summary>
    private static bool IsKnownTo(Pod pod, Service service) =>
        service.Spec.ClusterIP is not ("" or "None")
        && (service.Metadata is { Namespace: "default", Name: "kubernetes" }
            || (service.Metadata.Namespace == pod.Metadata.Namespace && pod.Spec.EnableServiceLinks != false));

    private static void AddAll(
        OrderedDictionary<string, string> variables, Pod pod, EnvFromSource source, PodInputs inputs)
    {
        if (source.ConfigMapRef is { } map)
        {
            ConfigMap? found = PodReferences.Find(inputs.ConfigMaps, "configmap", map.Name, map.Optional);
            foreach ((string name, string value) in found?.Data ?? [])
            {
                variables[source.Prefix + name] = value;
            }
        }
        else if (source.SecretRef is { } secret)
        {
            Secret? found = PodReferences.Find(inputs.Secrets, "secret", secret.Name, secret.Optional);
            foreach ((string name, byte[] value) in found?.Data ?? [])
            {
                variables[source.Prefix + name] = Encoding.UTF8.GetString(value);
            }
        }
    }

    /// <summary>Null for an optional value that is missing.</summary>
    private static string? ValueFrom(EnvVarSource from, Pod pod, Container container, PodInputs inputs) => from switch
    {
        { FieldRef: { } field } => DownwardValues.Field(field.FieldPath, pod, inputs),
        { ResourceFieldRef: { } resource } => DownwardValues.Resource(resource, pod, container, inputs),
        { ConfigMapKeyRef: { } key } => Found(
            PodReferences.Find(inputs.ConfigMaps, "configmap", key.Name, key.Optional)
                ?.Data?.GetValueOrDefault(key.Key),
            key.Optional,
            $"{key.Key} in ConfigMap {pod.Metadata.Namespace}/{key.Name}"),
        { SecretKeyRef: { } key } => Found(
            TextOf(PodReferences.Find(inputs.Secrets, "secret", key.Name, key.Optional), key.Key),
            key.Optional,
            $"{key.Key} in Secret {pod.Metadata.Namespace}/{key.Name}"),
        { FileKeyRef: { } key } when inputs.EnvFiles is { } files => Found(
            EnvFile.Find(files.GetValueOrDefault((key.VolumeName, key.Path)) ?? "", key.Key),
            key.Optional,
            $"{key.Key} in file {key.Path} of volume {key.VolumeName}"),
        _ => "",
    };

    private static string? TextOf(Secret? secret, string key) =>
        secret?.Data?.GetValueOrDefault(key) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    private static string? Found(string? value, bool? isOptional, string what) =>
        value is null && isOptional != true ? throw new ConfigException($"couldn't find key {what}") : value;
}
