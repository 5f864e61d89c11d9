using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Defaults;

/// <summary>
/// Defaults of pods, but not of pod templates: new defaults in a template would start a rollout (kubernetes,
/// pkg/apis/core/v1/defaults.go: SetDefaults_Pod).
/// </summary>
internal static class PodDefaults
{
    private const string HugePages = "hugepages-";

    public static void Apply(Pod pod)
    {
        PodSpec spec = pod.Spec;
        spec.EnableServiceLinks ??= true;
        // Templates keep what they were given (kubernetes, pkg/apis/core/v1/conversion.go).
        if (spec.TerminationGracePeriodSeconds < 0)
        {
            spec.TerminationGracePeriodSeconds = 1;
        }

        Complete(spec.InitContainers, spec.HostNetwork);
        Complete(spec.Containers, spec.HostNetwork);
        if (PodRequests.HasPodLevel(spec))
        {
            CompleteHugePages(spec.Resources!, PodRequests.Sum(spec, static own => own.Limits));
        }

        if (spec.Resources is { Limits.Count: > 0 } resources)
        {
            CompleteRequests(resources, PodRequests.Sum(spec));
        }
    }

    private static void Complete(List<Container>? containers, bool isHostNetwork)
    {
        foreach (Container container in containers ?? [])
        {
            if (container.Resources is { Limits: { } limits } resources)
            {
                resources.Requests = ResourceAmounts.Complete(resources.Requests, limits);
            }

            if (isHostNetwork)
            {
                UseHostPorts(container);
            }
        }
    }

    /// <summary>In the host network a container's port is the host's port.</summary>
    private static void UseHostPorts(Container container)
    {
        foreach (ContainerPort port in container.Ports ?? [])
        {
            if (port.HostPort == 0)
            {
                port.HostPort = port.ContainerPortValue;
            }
        }
    }

    /// <summary>
    /// Pod-level requests default to the sum of the containers' requests, or else to the pod-level limits.
    /// </summary>
    private static void CompleteRequests(ResourceRequirements pod, Dictionary<string, Quantity> containers)
    {
        Dictionary<string, Quantity> requests = pod.Requests ?? [];
        foreach ((string name, Quantity amount) in
            containers.Where(static sum => sum.Key is "cpu" or "memory").Concat(pod.Limits ?? []))
        {
            if (name is "cpu" or "memory" || name.StartsWith(HugePages, StringComparison.Ordinal))
            {
                requests.TryAdd(name, amount);
            }
        }

        if (requests.Count > 0)
        {
            pod.Requests = requests;
        }
    }

    private static void CompleteHugePages(ResourceRequirements pod, Dictionary<string, Quantity> limits)
    {
        foreach ((string name, Quantity amount) in limits)
        {
            if (name.StartsWith(HugePages, StringComparison.Ordinal) && pod.Requests?.ContainsKey(name) != true)
            {
                (pod.Limits ??= []).TryAdd(name, amount);
            }
        }
    }
}
