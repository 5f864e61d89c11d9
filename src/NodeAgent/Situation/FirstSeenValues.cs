using System.Collections.Immutable;

namespace Keelson.NodeAgent.Situation;

/// <summary>Records values that must be kept as first seen: allocations, applied specs and event times.</summary>
internal static class FirstSeenValues
{
    public static PodWorkerState Add(PodWorkerState state, PodSituation now)
    {
        foreach (Container container in ContainerRules.AllOf(now.Spec))
        {
            ContainerWorkerState known = state[container.Name];
            ContainerWorkerState next = Add(known, container, now);
            if (next != known)
            {
                state = state.With(container.Name, _ => next);
            }
        }

        if (state.AllocatedToPod is null)
        {
            ResourceRequirements had = RecoverWhole(now) ?? Allocation.None;
            state = state with { AllocatedToPod = had, AppliedToPod = had };
        }

        IEnumerable<DateTimeOffset> times = now.Runtime.Containers.Select(static container => container.FinishedAt)
            .Append(now.Pod.Status.StartTime).OfType<DateTimeOffset>().Distinct();
        return state with { SteadyTimes = times.ToImmutableDictionary(static time => time, now.SteadyTimeOf) };
    }

    /// <summary>Resources that the status of an earlier spec lacks were added while no agent ran.</summary>
    private static ResourceRequirements? RecoverWhole(PodSituation now)
    {
        PodStatus status = now.Pod.Status;
        bool isOfEarlierSpec = now.ReportsNewFields && status is { StartTime: not null, ObservedGeneration: > 0 }
            && status.ObservedGeneration < now.Pod.Metadata.Generation;
        return now.Spec.Resources is null ? null : status.Resources ?? (isOfEarlierSpec ? null : now.Spec.Resources);
    }

    /// <summary>After an agent restart, the allocated resources are recovered from the pod's status.</summary>
    private static ContainerWorkerState Add(ContainerWorkerState known, Container container, PodSituation now)
    {
        ResourceRequirements allocated = known.Allocated
            ?? ContainerRules.StatusOf(now.Pod.Status, container.Name)?.Resources
            ?? container.Resources;
        AppliedSpec? applied = now.Runtime.Latest(container.Name) is { } last && last.Id != known.Applied?.ContainerId
            ? new AppliedSpec(last.Id, last.SpecImage.Length > 0 ? last.SpecImage : container.Image, allocated)
            : known.Applied;
        return known with { Allocated = allocated, Applied = applied, Probes = VerdictsOf(known, container, now) };
    }

    /// <summary>
    /// Until its probes have decided, a container keeps the verdicts that an earlier agent reported for the same
    /// attempt, so that a restart of the agent takes no pod out of its Services (kubernetes, KEP-4781).
    /// </summary>
    private static ProbeResults? VerdictsOf(ContainerWorkerState known, Container container, PodSituation now)
    {
        if (container is { StartupProbe: null, ReadinessProbe: null }
            || now.Runtime.Latest(container.Name) is not { IsRunning: true } last
            || ContainerRules.StatusOf(now.Pod.Status, container.Name) is not { Started: true } reported
            || reported.ContainerID != $"{now.RuntimeName}://{last.Id}")
        {
            return known.Probes;
        }

        ProbeResults found = ContainerRules.Of(last, known.Probes) ?? new ProbeResults(last.Id, null, null, null);
        return found with { Startup = found.Startup ?? true, Readiness = found.Readiness ?? reported.Ready };
    }
}
