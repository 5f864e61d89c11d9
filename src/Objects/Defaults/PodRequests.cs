using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Defaults;

/// <summary>
/// The combined resource requests of a pod's containers (kubernetes, component-helpers/resource:
/// AggregateContainerRequests).
/// </summary>
internal static class PodRequests
{
    /// <summary>Whether a pod has requests or limits of its own, beside those of its containers.</summary>
    public static bool HasPodLevel(PodSpec spec) => spec.Resources is { Requests.Count: > 0 } or { Limits.Count: > 0 };

    /// <summary>
    /// Returns the highest demand at any time. First the init containers run one after another, each beside the
    /// sidecars that were started before it. Then all containers run together with the sidecars. For example, an init
    /// container with 2 CPUs and two containers with 0.5 each need 2.
    /// </summary>
    public static Dictionary<string, Quantity> Sum(PodSpec spec) =>
        Sum(spec, static requirements => requirements.Requests);

    /// <summary>The sum for requests or limits.</summary>
    public static Dictionary<string, Quantity> Sum(
        PodSpec spec, Func<ResourceRequirements, Dictionary<string, Quantity>?> amountsOf)
    {
        Dictionary<string, Quantity> sidecars = [];
        Dictionary<string, Quantity> max = [];
        foreach (Container container in spec.InitContainers ?? [])
        {
            Dictionary<string, Quantity> now = new(sidecars);
            Add(now, amountsOf(container.Resources));
            Raise(max, now);
            if (container.RestartPolicy == "Always")
            {
                sidecars = now;
            }
        }

        foreach (Container container in spec.Containers ?? [])
        {
            Add(sidecars, amountsOf(container.Resources));
        }

        Raise(max, sidecars);
        return max;
    }

    private static void Add(Dictionary<string, Quantity> sum, Dictionary<string, Quantity>? amounts)
    {
        foreach ((string name, Quantity amount) in amounts ?? [])
        {
            sum[name] = sum.TryGetValue(name, out Quantity before) ? before + amount : amount;
        }
    }

    private static void Raise(Dictionary<string, Quantity> max, Dictionary<string, Quantity> now)
    {
        foreach ((string name, Quantity amount) in now)
        {
            max[name] = max.TryGetValue(name, out Quantity before) && before > amount ? before : amount;
        }
    }
}
