using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Workers;

namespace Keelson.NodeAgent.Stats;

/// <summary>Measures the node and its pods when somebody asks.</summary>
internal sealed class UsageMeter(AgentContext agent, PodWorkers workers)
{
    /// <summary>Over less time, a rate would be noise.</summary>
    private static readonly TimeSpan WindowMin = TimeSpan.FromSeconds(1);

    private readonly NodeResources _resources = new(agent);
    private Dictionary<string, Sample> _samples = [];

    /// <param name="withFiles">Also counts the files of pods, which takes long if they have many.</param>
    public async Task<NodeUsage> ReadAsync(bool withFiles, CancellationToken cancellation)
    {
        IEnumerable<Pod> pods = workers.List().Select(static worker => worker.Pod);
        IReadOnlyList<PodUsage> all = withFiles
            ? await _resources.ReadPodsAsync(pods, cancellation)
            : await _resources.ReadContainersAsync(pods, cancellation);
        var usage = new NodeUsage(
            agent.NodeName, agent.Time.GetUtcNow(), MachineUsage.Read(), [.. all.Select(Running).OfType<PodUsage>()]);
        return usage with
        {
            Cores = RatesOf(usage),
            Disks = withFiles && agent.Settings.KeepsFiles ? await _resources.ReadSignalsAsync(cancellation) : [],
        };
    }

    /// <summary>Runtimes also list containers that have ended. Null if none runs.</summary>
    private static PodUsage? Running(PodUsage pod)
    {
        ContainerUsage[] running =
        [
            .. pod.Containers.Where(usage => ContainerRules.StatusOf(pod.Pod.Status, usage.Name) is
            { State.Running: not null } status && status.ContainerID.EndsWith(usage.Id, StringComparison.Ordinal)),
        ];
        return running.Length > 0 ? pod with { Containers = running } : null;
    }

    /// <summary>Since the measurement before, or since the start if there was none.</summary>
    private Dictionary<string, double> RatesOf(NodeUsage usage)
    {
        DateTimeOffset now = agent.Clock.Now;
        Dictionary<string, Sample> before = Volatile.Read(ref _samples);
        Sample Next(string key, TimeSpan cpu, DateTimeOffset start)
        {
            Sample last = before.GetValueOrDefault(key) ?? new Sample(now - (usage.Time - start), default, 0);
            return now - last.Time < WindowMin ? last : new Sample(now, cpu, (cpu - last.Cpu) / (now - last.Time));
        }

        Dictionary<string, Sample> samples = usage.Pods
            .SelectMany(static pod => pod.Containers, (pod, one) =>
                KeyValuePair.Create(one.Id, Next(one.Id, one.CpuTime, usage.StartOf(pod.Pod, one))))
            .ToDictionary();
        samples[usage.Name] = Next(usage.Name, usage.Machine.CpuTime, usage.Machine.StartedAt);
        Volatile.Write(ref _samples, samples);
        return samples.ToDictionary(static pair => pair.Key, static pair => Math.Max(0, pair.Value.Cores));
    }

    private sealed record Sample(DateTimeOffset Time, TimeSpan Cpu, double Cores);
}
