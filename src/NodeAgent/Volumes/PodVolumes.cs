using Keelson.Client;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Workers;

namespace Keelson.NodeAgent.Volumes;

/// <summary>Makes the volumes of a pod and keeps those up to date that show objects of the API.</summary>
internal sealed class PodVolumes(AgentContext agent, Action<Func<PodMemory, PodMemory>> remember)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly AccountTokens _tokens = new(agent);

    /// <summary>False if a volume cannot be made yet.</summary>
    public async Task<bool> PrepareAsync(PodSituation now, CancellationToken cancellation)
    {
        Volume[] volumes = [.. now.KeepsFiles ? now.Spec.Volumes ?? [] : VolumePlan.Awaited(now.Spec)];
        PodInputs inputs = await InputsReader.ReadAsync(
            agent, now, VolumeFiles.ConfigMapsOf(volumes), VolumeFiles.SecretsOf(volumes), cancellation);
        bool hasFailed = false;
        foreach (Volume volume in volumes)
        {
            hasFailed |= !await TryPrepareAsync(now, volume, inputs, cancellation);
        }

        bool areReady = !hasFailed || now.Memory.Volumes?.AreReady == true;
        bool showObjects = now.KeepsFiles && volumes.Any(VolumeFiles.IsWrittenByAgent);
        DateTimeOffset? next = hasFailed ? agent.Clock.Now + RetryDelay
            : showObjects ? agent.Clock.Now + agent.Settings.VolumeRefreshPeriod
            : null;
        var made = new VolumeMemory(areReady, next) { Shown = showObjects ? now.Pod : null };
        remember(memory => memory with { Volumes = made });
        return areReady;
    }

    public void Remove(Pod pod)
    {
        new PodFolder(agent.Settings.DataDirectory, pod.Metadata.Uid).Remove();
        remember(static memory => memory with { Volumes = new VolumeMemory(false, null) { AreRemoved = true } });
    }

    private async Task<bool> TryPrepareAsync(
        PodSituation now, Volume volume, PodInputs inputs, CancellationToken cancellation)
    {
        try
        {
            if (now.KeepsFiles)
            {
                Make(now, volume, inputs with { Tokens = await _tokens.ReadAsync(now.Pod, volume, cancellation) });
            }
            else
            {
                await CheckAsync(now.Pod, volume, inputs, cancellation);
            }

            return true;
        }
        catch (Exception exception)
            when (exception is ConfigException or IOException or UnauthorizedAccessException or ApiException)
        {
            string message = $"MountVolume.SetUp failed for volume \"{volume.Name}\" : {exception.Message}";
            agent.Events.Warning(now.Pod, "", "FailedMount", message);
            return false;
        }
    }

    /// <summary>A node that makes no files still waits for what they would be made of.</summary>
    private async Task CheckAsync(Pod pod, Volume volume, PodInputs inputs, CancellationToken cancellation)
    {
        if (volume.PersistentVolumeClaim?.ClaimName is not { } name)
        {
            _ = VolumeFiles.Of(volume, pod, inputs);
            return;
        }

        PersistentVolumeClaim claim =
            await agent.Client.FindAsync<PersistentVolumeClaim>(pod.Metadata.Namespace, name, cancellation)
            ?? throw new ConfigException($"persistentvolumeclaims \"{name}\" not found");
        if (claim.Spec.VolumeName.Length == 0)
        {
            throw new ConfigException($"error processing PVC {pod.Metadata.Namespace}/{name}: PVC is not bound");
        }
    }

    private void Make(PodSituation now, Volume volume, PodInputs inputs)
    {
        var folder = new PodFolder(agent.Settings.DataDirectory, now.Pod.Metadata.Uid);
        var folders = new VolumeFolders(now.Spec, agent.Allocatable.GetValueOrDefault("memory").Value);
        string path = folder.VolumeOf(volume.Name);
        folder.Create();
        if (VolumeFiles.Of(volume, now.Pod, inputs) is { } files)
        {
            if (VolumeFiles.IsKeptInMemory(volume))
            {
                folders.MakeSecret(path, isInUse: now.Runtime.Containers.Any(static one => one.IsRunning));
            }
            else
            {
                folders.MakeOnDisk(path);
            }

            AtomicFolder.Write(path, files, (uint?)now.Spec.SecurityContext?.FsGroup, agent.Time.GetUtcNow());
        }
        else if (volume.HostPath is { } host)
        {
            HostPaths.Check(host);
        }
        else
        {
            folders.MakeEmpty(path, volume.EmptyDir ?? throw new ConfigException("no volume plugin matched"));
        }
    }
}
