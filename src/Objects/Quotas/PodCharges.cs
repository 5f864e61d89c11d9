using Keelson.Objects.CoreV1;
using Keelson.Objects.Defaults;

namespace Keelson.Objects.Quotas;

/// <summary>What pods use of resource quotas (kubernetes, pkg/quota/v1/evaluator/core/pods.go).</summary>
internal static class PodCharges
{
    private const string Requests = "requests.";
    private const string Limits = "limits.";
    private const string HugePages = "hugepages-";

    public static bool Counts(string resource) => resource == "pods" || IsCompute(resource) || IsHugePages(resource)
        || (After(Limits, resource) is { } limit && IsCompute(limit))
        || (After(Requests, resource) is { } asked && (IsCompute(asked) || IsHugePages(asked) || IsExtended(asked)));

    public static IEnumerable<(string, Quantity)> Of(Pod pod)
    {
        if (pod.Status.Phase is "Succeeded" or "Failed")
        {
            return [];
        }

        PodSpec spec = EffectiveSpec(pod);
        return Name(PodResources.SumRequests(spec), PodResources.SumLimits(spec)).Append(("pods", Quantity.Of(1)));
    }

    /// <summary>
    /// The containers that would escape a quota on CPU or memory because they name no amount, as "cpu for: a,b".
    /// </summary>
    public static IEnumerable<string> FindUnbounded(PodSpec spec, IEnumerable<string> resources) =>
        from resource in resources.Order(StringComparer.Ordinal)
        where (After(Requests, resource) ?? After(Limits, resource) ?? resource) is "cpu" or "memory"
        where !PodRequests.HasPodLevel(spec)
        let names = (spec.Containers ?? []).Concat(spec.InitContainers ?? [])
            .Where(container =>
                Name(container.Resources.Requests, container.Resources.Limits).All(part => part.Resource != resource))
            .Select(static container => container.Name).Order(StringComparer.Ordinal).ToArray()
        where names.Length > 0
        select $"{resource} for: {string.Join(',', names)}";

    private static bool IsCompute(string name) => name is "cpu" or "memory" or "ephemeral-storage";

    private static bool IsHugePages(string name) => name.StartsWith(HugePages, StringComparison.Ordinal);

    private static bool IsExtended(string name) =>
        name.StartsWith(DeviceClaims.ClassResourcePrefix, StringComparison.Ordinal)
        || (name.Contains('/', StringComparison.Ordinal) && !name.Contains("kubernetes.io/", StringComparison.Ordinal));

    private static string? After(string prefix, string name) =>
        name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..] : null;

    /// <summary>Amounts under the names that quotas have for them.</summary>
    private static IEnumerable<(string Resource, Quantity Amount)> Name(
        Dictionary<string, Quantity>? requests, Dictionary<string, Quantity>? limits) => (requests ?? [])
        .SelectMany(static pair => new[] { (pair.Key, pair.Value), (Requests + pair.Key, pair.Value) })
        .Concat((limits ?? []).Select(static pair => (Limits + pair.Key, pair.Value)))
        .Where(static part => Counts(part.Item1));

    /// <summary>What a pod holds, which differs from its spec during a resize.</summary>
    private static PodSpec EffectiveSpec(Pod pod)
    {
        return new PodSpec
        {
            Resources = pod.Spec.Resources,
            Overhead = pod.Spec.Overhead,
            Containers = pod.Spec.Containers?.ConvertAll(container => Held(container, pod.Status.ContainerStatuses)),
            InitContainers = pod.Spec.InitContainers?.ConvertAll(
                container => container.RestartPolicy == "Always"
                    ? Held(container, pod.Status.InitContainerStatuses)
                    : container),
        };

        Container Held(Container container, List<ContainerStatus>? statuses) =>
            new() { RestartPolicy = container.RestartPolicy, Resources = HeldResources.Of(container, statuses, pod) };
    }
}
