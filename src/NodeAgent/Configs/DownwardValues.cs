using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Configs;

/// <summary>
/// The downward API's values, for environment variables and files (kubernetes, pkg/fieldpath/fieldpath.go and
/// pkg/api/v1/resource/helpers.go).
/// </summary>
internal static class DownwardValues
{
    /// <summary>A field by its path: metadata.name, metadata.labels['app'], status.podIP.</summary>
    /// <exception cref="ConfigException">There is no such path.</exception>
    public static string Field(string path, Pod pod, PodInputs inputs) => path switch
    {
        "metadata.name" => pod.Metadata.Name,
        "metadata.namespace" => pod.Metadata.Namespace,
        "metadata.uid" => pod.Metadata.Uid,
        "metadata.labels" => Lines(pod.Metadata.Labels),
        "metadata.annotations" => Lines(AnnotationsOf(pod, inputs)),
        "spec.nodeName" => pod.Spec.NodeName,
        "spec.serviceAccountName" => pod.Spec.ServiceAccountName,
        "status.hostIP" => inputs.HostAddresses.FirstOrDefault(""),
        "status.hostIPs" => string.Join(',', inputs.HostAddresses),
        "status.podIP" => inputs.PodAddresses.FirstOrDefault(""),
        "status.podIPs" => string.Join(',', inputs.PodAddresses),
        _ => Entry(path, "metadata.labels", pod.Metadata.Labels)
            ?? Entry(path, "metadata.annotations", AnnotationsOf(pod, inputs))
            ?? throw new ConfigException($"unsupported fieldPath: {path}"),
    };

    /// <summary>A limit or a request, in units of the divisor, rounded up.</summary>
    /// <exception cref="ConfigException">There is no such container or resource.</exception>
    public static string Resource(ResourceFieldSelector selector, Pod pod, Container? own, PodInputs inputs)
    {
        string name = selector.ContainerName;
        Container container = name.Length == 0 && own is not null ? own
            : ContainerRules.AllOf(pod.Spec).FirstOrDefault(container => container.Name == name)
                ?? throw new ConfigException($"container {name} not found");
        (string kind, string resource) = selector.Resource.Split('.', 2) is [var first, var second]
            ? (first, second) : ("", "");
        // A container without a limit can use the whole node.
        Quantity amount = kind switch
        {
            "limits" => ResourceLimits.LimitOf(pod.Spec, container, resource) is { IsZero: false } limit
                ? limit : inputs.Allocatable.GetValueOrDefault(resource),
            "requests" => container.Resources.Requests?.GetValueOrDefault(resource) ?? default,
            _ => throw new ConfigException($"Unsupported container resource : {selector.Resource}"),
        };
        Quantity divisor = selector.Divisor.IsZero ? Quantity.Of(1) : selector.Divisor;
        (long whole, long unit) = resource == "cpu"
            ? (amount.MilliValue, divisor.MilliValue)
            : (amount.Value, divisor.Value);
        long count = (whole / unit) + (whole % unit > 0 ? 1 : 0);
        return count.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>
    /// The pod's annotations, plus two that only the node has (kubernetes, pkg/kubelet/config/config.go).
    /// </summary>
    private static Dictionary<string, string> AnnotationsOf(Pod pod, PodInputs inputs)
    {
        Dictionary<string, string> all = new(pod.Metadata.Annotations ?? []);
        all.TryAdd(StaticPodAnnotations.Source, "api");
        all.TryAdd(StaticPodAnnotations.Seen, inputs.SeenAt.UtcDateTime.ToString("O", CultureInfo.InvariantCulture));
        return all;
    }

    /// <summary>Null if the path is about something else.</summary>
    private static string? Entry(string path, string map, Dictionary<string, string>? values) =>
        path.StartsWith(map + "['", StringComparison.Ordinal) && path.EndsWith("']", StringComparison.Ordinal)
            ? values?.GetValueOrDefault(path[(map.Length + 2)..^2]) ?? ""
            : null;

    private static string Lines(Dictionary<string, string>? values) => string.Join('\n', (values ?? [])
        .OrderBy(static pair => pair.Key, StringComparer.Ordinal)
        .Select(static pair => $"{pair.Key}=\"{Escape(pair.Value)}\""));

    /// <summary>Escapes text as Go does between quotes.</summary>
    private static string Escape(string text) => text
        .Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal).Replace("\t", "\\t", StringComparison.Ordinal)
        .Replace("\r", "\\r", StringComparison.Ordinal);
}
