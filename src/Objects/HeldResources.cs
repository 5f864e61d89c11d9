using Keelson.Objects.CoreV1;

namespace Keelson.Objects;

/// <summary>
/// The room that a container takes during a resize: the larger of what it has and what it asks for, or only the former
/// if its node can never grant the latter (component-helpers, resource/helpers.go: determineContainerReqs).
/// </summary>
internal static class HeldResources
{
    /// <summary>The requests and limits by which the scheduler and quotas account for a container.</summary>
    /// <param name="container">Not changed; outside a resize its own resources are returned.</param>
    /// <param name="statuses">The statuses of this sort of containers; null if the sort cannot be resized.</param>
    public static ResourceRequirements Of(Container container, List<ContainerStatus>? statuses, Pod pod)
    {
        ResourceRequirements own = container.Resources;
        if (statuses?.Find(status => status.Name == container.Name) is not { Resources: { } actual } status)
        {
            return own;
        }

        bool isInfeasible = pod.Status.Conditions?.Exists(
            static condition => condition is { Type: "PodResizePending", Reason: "Infeasible" }) == true;
        ResourceRequirements? asked = isInfeasible ? null : own;
        Dictionary<string, Quantity>? requests =
            Raise(Raise(asked?.Requests, actual.Requests), status.AllocatedResources);
        Dictionary<string, Quantity>? limits = Raise(asked?.Limits, actual.Limits);
        return requests == own.Requests && limits == own.Limits
            ? own
            : new ResourceRequirements { Requests = requests, Limits = limits };
    }

    /// <summary>Copies only if an amount rises, since this runs for every change of every pod.</summary>
    private static Dictionary<string, Quantity>? Raise(
        Dictionary<string, Quantity>? amounts, Dictionary<string, Quantity>? floors)
    {
        foreach ((string name, Quantity floor) in floors ?? [])
        {
            if (floor > (amounts?.GetValueOrDefault(name) ?? default))
            {
                amounts = new Dictionary<string, Quantity>(amounts ?? []) { [name] = floor };
            }
        }

        return amounts;
    }
}
