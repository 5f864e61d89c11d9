using System.Collections.Concurrent;
using Keelson.NodeAgent.Admission;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Ends all pods of a node whose workers have stopped, as a deletion would: hooks, signals, grace periods and CSI
/// calls. Their objects and files stay, so that the next agent starts them again.
/// </summary>
/// <param name="graceMax">Limits each pod's grace period.</param>
internal sealed class NodeShutdown(AgentContext agent, TimeSpan graceMax)
{
    private const int Ranks = 3;

    /// <summary>Some operators ask for hours, and a person waits for the stop.</summary>
    public static readonly TimeSpan GraceMax = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan HintDelay = TimeSpan.FromSeconds(5);

    /// <summary>The next agent finds the records of what a driver has not released by then.</summary>
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentBag<string> _kept = [];

    /// <summary>Whether the stopped containers stay in the runtime, which has their exits and restart counts.</summary>
    public bool KeepsContainers { get; init; }

    /// <summary>Whether other pods stay as they are, because the agent could not learn which pods it has.</summary>
    public bool LeavesUnknown { get; init; }

    /// <summary>The longest that pods and drivers can delay a shutdown.</summary>
    public static TimeSpan DurationMax(TimeSpan graceMax) => Ranks * (graceMax + (2 * ReleaseTimeout));

    /// <summary>Critical pods and drivers end last, because the others need them to end in order.</summary>
    /// <exception cref="RuntimeException">The container runtime does not respond.</exception>
    public async Task RunAsync(IReadOnlyList<Pod> pods)
    {
        foreach (IGrouping<int, Pod> group in pods.GroupBy(RankOf).OrderBy(static group => group.Key))
        {
            await Task.WhenAll(group.Select(EndAsync));
            await Task.WhenAny(agent.Drivers.Unstagings.WaitAsync().WaitAsync(ReleaseTimeout, agent.Time));
        }

        IReadOnlyList<RuntimeSandbox> sandboxes = await agent.Runtime.ListPodSandboxAsync("", CancellationToken.None);
        HashSet<string> own = [.. pods.Select(static pod => pod.Metadata.Uid)];
        if (agent.Settings.KeepsFiles && !LeavesUnknown)
        {
            own.UnionWith(PodFolder.All(agent.Settings.DataDirectory).Select(static folder => folder.Uid));
        }

        await Task.WhenAll(sandboxes.Where(sandbox => own.Contains(sandbox.Pod.Uid)).Select(async sandbox =>
        {
            await agent.Runtime.StopPodSandboxAsync(sandbox.Id, CancellationToken.None);
            if (!_kept.Contains(sandbox.Pod.Uid))
            {
                await agent.Runtime.RemovePodSandboxAsync(sandbox.Id, CancellationToken.None);
            }
        }));
    }

    /// <summary>A driver is known by mounting the node's folder.</summary>
    private int RankOf(Pod pod)
    {
        var paths = new KubeletPaths(agent.Settings.DataDirectory);
        bool isDriver =
            pod.Spec.Volumes?.Exists(volume => volume.HostPath is { } on && paths.IsOwn(paths.ToMachine(on.Path)))
            == true;
        return isDriver ? 2 : CriticalPods.IsCritical(pod) ? 1 : 0;
    }

    private async Task EndAsync(Pod pod)
    {
        var now = new PodSituation
        {
            Pod = pod,
            Runtime = await RuntimePod.ReadAsync(agent.Runtime, pod.Metadata.Uid, CancellationToken.None),
            KeepsFiles = agent.Settings.KeepsFiles,
            HostAddresses = agent.Addresses,
            Now = agent.Clock.Now,
            WallTime = agent.Time.GetUtcNow(),
        };
        if (KeepsContainers && now.KeepsFiles && new Interruptions(agent.Settings, pod).TryNote(now.Runtime))
        {
            _kept.Add(pod.Metadata.Uid);
        }

        var steps = new PodSteps(agent, static _ => { });
        var draft = new PlanDraft(now);
        TerminationPlan.Add(draft, now.Grace < graceMax ? now.Grace : graceMax);
        await using ITimer hint = agent.Time.CreateTimer(
            _ => agent.Logger.PodAwaited(PodIdentity.Of(pod).ToString()), null, HintDelay, Timeout.InfiniteTimeSpan);
        try
        {
            await steps.RunAsync(now, draft.Steps, CancellationToken.None);
            using var timeout = new CancellationTokenSource(ReleaseTimeout, agent.Time);
            PodStep[] release = [new PodStep.ReleaseVolumes(), new PodStep.ReleaseDevices()];
            await steps.RunAsync(now, now.KeepsFiles ? release : [], timeout.Token);
        }
        catch (Exception exception) when (exception is RuntimeException or OperationCanceledException)
        {
            agent.Logger.PodEndedByForce(PodIdentity.Of(pod).ToString(), exception.Message);
        }
    }
}
