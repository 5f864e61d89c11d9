using Keelson.Base;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent;

/// <summary>Takes a node's pods off its machine when no agent runs, and so without the API server.</summary>
internal sealed class NodeRemoval(NodeSettings settings, TimeProvider time)
{
    /// <summary>A pod's own is not known here. This is its default.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    private IEnumerable<string> PodUids => PodFolder.All(settings.DataDirectory).Select(static folder => folder.Uid);

    /// <summary>
    /// For a runtime that was just started: containerd listens before it has loaded its containers, and refuses calls
    /// until then (containerd, internal/cri/instrument: checkInitialized).
    /// </summary>
    /// <exception cref="RuntimeException">The runtime still refuses.</exception>
    public async Task WaitUntilServingAsync(IContainerRuntime runtime)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            try
            {
                await runtime.ListPodSandboxAsync("", CancellationToken.None);
                return;
            }
            catch (RuntimeException) when (time.GetElapsedTime(began) < StartTimeout)
            {
                await Task.Delay(RetryDelays.UntilReady, time);
            }
        }
    }

    /// <param name="hasOthers">Whether the runtime may have pods of another node, which stay.</param>
    /// <exception cref="RuntimeException">The runtime does not respond.</exception>
    public async Task EndPodsAsync(IContainerRuntime runtime, bool hasOthers)
    {
        HashSet<string> own = [.. PodUids, TrialSandbox.Uid];
        await Task.WhenAll(
            from sandbox in await runtime.ListPodSandboxAsync("", CancellationToken.None)
            where !hasOthers || own.Contains(sandbox.Pod.Uid)
            select EndAsync(runtime, sandbox));
    }

    /// <summary>
    /// Removes the mounts, logs and control groups of pods that have ended. Volumes on the disk stay.
    /// </summary>
    /// <exception cref="IOException">Something of a pod is still in use.</exception>
    public async Task ReleaseAsync(ISlices slices)
    {
        MountPoints.UnmountVolumes(settings.DataDirectory);
        PodUids.ToList().ForEach(new LogFiles(settings).Remove);
        MachineSupport machine = MachineDescription.Read([]).Support;
        await new PodCgroups(settings.CgroupRoot, machine, systemd: null).RemoveRootAsync();
        await new PodCgroups(settings.CgroupRoot, machine, slices).RemoveRootAsync();
    }

    private static async Task EndAsync(IContainerRuntime runtime, RuntimeSandbox sandbox)
    {
        await Task.WhenAll(
            from container in await runtime.ListContainersAsync(sandbox.Pod.Uid, CancellationToken.None)
            where container.MayRun && container.SandboxId == sandbox.Id
            select runtime.StopContainerAsync(container.Id, Grace, CancellationToken.None));
        await runtime.StopPodSandboxAsync(sandbox.Id, CancellationToken.None);
        await runtime.RemovePodSandboxAsync(sandbox.Id, CancellationToken.None);
    }
}
