using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Autoscalers;

/// <summary>The pods' resource requests, which utilization is a percentage of.</summary>
internal static class RequestedAmounts
{
    /// <param name="pods">All must request the resource.</param>
    /// <param name="resource">"cpu" or "memory".</param>
    /// <param name="container">Empty for the whole pod.</param>
    /// <param name="requests">Receives thousandths by the pod's name.</param>
    /// <returns>What is missing; else null.</returns>
    public static string? Read(
        IEnumerable<Pod> pods, string resource, string container, Dictionary<string, long> requests)
    {
        foreach (Pod pod in pods.OrderBy(static pod => pod.Metadata.Name, StringComparer.Ordinal))
        {
            string name = pod.Metadata.Name;
            if (container.Length == 0 && pod.Spec.Resources?.Requests is { Count: > 0 })
            {
                if (!PodResources.SumRequests(pod.Spec).TryGetValue(resource, out Quantity whole))
                {
                    return $"missing pod-level request for {resource} in Pod {name}";
                }

                requests[name] = whole.MilliValue;
                continue;
            }

            Container[] counted =
                [.. LongRunning(pod.Spec).Where(candidate => container.Length == 0 || candidate.Name == container)];
            if (Array.Find(counted, container => container.Resources.Requests?.ContainsKey(resource) != true)
                is { } lacking)
            {
                return $"missing request for {resource} in container {lacking.Name} of Pod {name}";
            }

            requests[name] = counted.Aggregate(default(Quantity), (sum, one) => sum + one.Resources.Requests![resource])
                .MilliValue;
        }

        return null;
    }

    private static IEnumerable<Container> LongRunning(PodSpec spec) =>
        (spec.Containers ?? [])
            .Concat((spec.InitContainers ?? []).Where(static container => container.RestartPolicy == "Always"));
}
