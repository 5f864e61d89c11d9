using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Stats;

/// <summary>What a node and its pods used at one moment.</summary>
/// <param name="Pods">The pods with containers that run.</param>
internal sealed record NodeUsage(string Name, DateTimeOffset Time, MachineUsage Machine, IReadOnlyList<PodUsage> Pods)
{
    /// <summary>The disks with the files of pods and with the images.</summary>
    public IReadOnlyList<ResourceSignal> Disks { get; init; } = [];

    /// <summary>How many processors were busy lately, by the id of a container or the name of the node.</summary>
    public IReadOnlyDictionary<string, double> Cores { get; init; } = new Dictionary<string, double>();

    public DateTimeOffset StartOf(Pod pod, ContainerUsage container) =>
        ContainerRules.StatusOf(pod.Status, container.Name)?.State.Running?.StartedAt ?? Time;
}
