using System.Collections.Immutable;
using Keelson.Base;
using Keelson.Client;
using Keelson.Client.Metrics;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Inputs;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// Makes the volumes of a pod, each by its type, keeps those up to date that show objects of the API, and releases them
/// (kubernetes, pkg/kubelet/volumemanager).
/// </summary>
internal sealed class PodVolumes(
    AgentContext agent, InputsReader reader, Action<Func<PodWorkerState, PodWorkerState>> remember)
{
    private const string Failed = "FailedMount";

    private readonly IVolumeType[] _types = agent.Settings.KeepsFiles ? VolumeTypes.For(agent) : [];

    /// <summary>False if a volume cannot be made yet.</summary>
    public async Task<bool> PrepareAsync(PodSituation now, CancellationToken cancellation)
    {
        ImmutableDictionary<string, VolumeRoot> roots =
            now.State.Volumes?.Roots ?? ImmutableDictionary<string, VolumeRoot>.Empty;
        Volume[] volumes =
            [.. VolumePlan.Needed(now)
                .Where(volume => !VolumePlan.OutlivesPod(volume) || !roots.ContainsKey(volume.Name))];
        bool isRefresh = now.State.Volumes is { Failures: 0 } last && last.ResyncAt <= now.Now;
        PodInputs inputs = await reader.ReadAsync(
            now, VolumeFiles.ConfigMapsOf(volumes), VolumeFiles.SecretsOf(volumes), isRefresh, cancellation);
        bool isInUse = now.Runtime.Containers.Any(static container => container.IsRunning);
        bool hasFailed = false;
        foreach (Volume source in volumes)
        {
            var volume = new PodVolume(now.Pod, source, FolderOf(now.Pod), inputs) { IsInUse = isInUse };
            long start = agent.Time.GetTimestamp();
            VolumeRoot? root = await TryResolveAsync(volume, cancellation) is { } resolved
                ? await TryPrepareAsync(resolved, cancellation) : null;
            agent.Metrics?.VolumeOperations[
                "volume_mount", root is null ? "fail-unknown" : "success", NodeMetrics.PluginOf(source)]
                .Record(agent.Time.GetElapsedTime(start));
            if (root is not null)
            {
                roots = roots.SetItem(source.Name, root);
            }

            hasFailed |= root is null;
        }

        bool areReady = !hasFailed || now.State.Volumes?.AreReady == true;
        bool showObjects = now.KeepsFiles && volumes.Any(VolumeFiles.IsWrittenByAgent);
        int failures = hasFailed ? (now.State.Volumes?.Failures ?? 0) + 1 : 0;
        DateTimeOffset? next = hasFailed ? RetryTimeAfter(failures)
            : showObjects ? agent.Clock.Now + agent.Settings.VolumeRefreshPeriod
            : null;
        var made = new VolumeWorkerState(areReady, next)
        {
            Roots = roots,
            Failures = failures,
            WrittenFrom = showObjects ? now.Pod : null,
        };
        remember(state => state with { Volumes = made });
        return areReady;
    }

    /// <summary>Releases the volumes that outlive the pod, or records when to retry.</summary>
    public async Task ReleaseAsync(PodSituation now, CancellationToken cancellation)
    {
        var released = new VolumeWorkerState(false, null) { IsReleasing = true, AreReleased = true };
        try
        {
            await ReleaseAsync(FolderOf(now.Pod), cancellation);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            int failures = now.State.Volumes is { IsReleasing: true } before ? before.Failures + 1 : 1;
            WarnOfFailedUnmount(now.Pod, exception);
            released =
                new VolumeWorkerState(false, RetryTimeAfter(failures)) { IsReleasing = true, Failures = failures };
        }

        remember(state => state with { Volumes = released });
    }

    /// <summary>
    /// Removes the folders of all volumes. Plans release first, so only those that end with the pod are left. A failure
    /// is retried when the pod is deleted.
    /// </summary>
    public void Clear(Pod pod)
    {
        try
        {
            FolderOf(pod).RemoveVolumes();
        }
        catch (IOException exception)
        {
            WarnOfFailedUnmount(pod, exception);
        }

        remember(static state => state with { AreVolumesCleared = true });
    }

    /// <summary>A pod that the API server has forgotten has no spec, and may still have volumes.</summary>
    public async Task RemoveAsync(Pod pod, CancellationToken cancellation)
    {
        await ReleaseAsync(FolderOf(pod), cancellation);
        FolderOf(pod).Remove();
        remember(static state =>
            state with { Volumes = new VolumeWorkerState(false, null) { AreReleased = true, AreRemoved = true } });
    }

    /// <summary>
    /// Marks the volume as used by this pod. Two pods racing for a ReadWriteOncePod volume may both be refused, and
    /// retry.
    /// </summary>
    private void Mark(PodVolume volume, PersistentVolume persistent)
    {
        string mark = volume.Folder.MarkOf(volume.Name);
        if (File.Exists(mark))
        {
            return;
        }

        // A restore brings back pods whose successors still run, and two databases must not share their files.
        if (agent.Orphans.Keys.Any(uid => File.Exists(new PodFolder(volume.Folder.Data, uid).MarkOf(volume.Name))))
        {
            throw new ConfigException("volume is still in use by a deleted pod, which is being stopped");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(mark)!);
        File.WriteAllBytes(mark, []);
        if (persistent.Spec.AccessModes?.Contains("ReadWriteOncePod") == true && volume.Folder.Shares(volume.Name))
        {
            File.Delete(mark);
            throw new ConfigException(
                "volume uses the ReadWriteOncePod access mode and is already in use by another pod");
        }
    }

    private PodFolder FolderOf(Pod pod) => new(agent.Settings.DataDirectory, pod.Metadata.Uid);

    private void WarnOfFailedUnmount(Pod pod, Exception exception) =>
        agent.Events.Warning(pod, "", "FailedUnmount", $"UnmountVolume.TearDown failed: {exception.Message}");

    private DateTimeOffset RetryTimeAfter(int failures) =>
        agent.Clock.Now + RetryDelays.Growing.AfterFailures(failures);

    private async Task ReleaseAsync(PodFolder folder, CancellationToken cancellation)
    {
        folder.RemoveSubPaths();
        foreach (IVolumeType type in _types)
        {
            await type.RemoveAsync(folder, cancellation);
        }

        folder.RemoveMarks();
    }

    private async Task<PodVolume?> TryResolveAsync(PodVolume volume, CancellationToken cancellation)
    {
        try
        {
            return await new ClaimReader(agent).ResolveAsync(volume, cancellation);
        }
        catch (ConfigException exception)
        {
            string name = volume.Source.Name;
            agent.Events.Warning(volume.Pod, "", Failed, "Unable to attach or mount volumes: "
                + $"unmounted volumes=[{name}], unattached volumes=[], failed to process volumes=[{name}]: "
                + exception.Message);
            return null;
        }
    }

    private async Task<VolumeRoot?> TryPrepareAsync(PodVolume volume, CancellationToken cancellation)
    {
        try
        {
            await new ClaimReader(agent).CheckNodeAsync(volume, cancellation);
            if (agent.Settings.KeepsFiles)
            {
                return await MakeAsync(volume, cancellation);
            }

            // A node that keeps no files still waits for the objects that the volume needs.
            _ = VolumeFiles.Of(volume.Source, volume.Pod, volume.Inputs);
            return new VolumeRoot("");
        }
        catch (AttachmentLimitException exception)
        {
            agent.Events.Warning(volume.Pod, "", AttachmentLimitException.Reason, exception.Message);
            var rejection = new PodTermination(
                AttachmentLimitException.Reason, $"Pod was rejected: {exception.Message}");
            remember(state => state with { Termination = state.Termination ?? rejection });
            return null;
        }
        catch (Exception exception)
            when (exception is ConfigException or IOException or UnauthorizedAccessException or ApiException)
        {
            string reason = volume.IsBlock ? "FailedMapVolume" : Failed;
            agent.Events.Warning(volume.Pod, "", reason, VolumeException.TextOf(volume, exception));
            return null;
        }
    }

    private async Task<VolumeRoot> MakeAsync(PodVolume volume, CancellationToken cancellation)
    {
        IVolumeType type = Array.Find(_types, type => type.Serves(volume))
            ?? throw new ConfigException("no volume plugin matched");
        volume.Folder.Create();
        if (volume.Persistent is { } persistent)
        {
            Mark(volume, persistent);
        }

        await type.PrepareAsync(volume, cancellation);
        VolumeRoot root = type.RootOf(volume);
        return volume.Source.PersistentVolumeClaim?.ReadOnly == true ? root with { IsReadOnly = true } : root;
    }
}
