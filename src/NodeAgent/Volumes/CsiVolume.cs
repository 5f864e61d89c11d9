using Keelson.Client;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Volumes.Drivers;
using Keelson.Objects.StorageV1;

namespace Keelson.NodeAgent.Volumes;

/// <summary>A volume of a CSI driver, in a pod's spec or in a persistent volume (kubernetes, pkg/volume/csi).</summary>
internal sealed class CsiVolume(AgentContext agent) : IVolumeType
{
    /// <summary>
    /// A pod waits this long for unstaging, so that a machine that is switched off right after a drain has none left.
    /// </summary>
    private static readonly TimeSpan UnstageWait = TimeSpan.FromSeconds(2);

    public bool Serves(PodVolume volume) => volume.Source.Csi is not null || volume.Persistent?.Spec.Csi is not null;

    public async Task PrepareAsync(PodVolume volume, CancellationToken cancellation)
    {
        var source = new CsiSource(volume, Settings: null);
        CSIDriver? driver = await agent.Client.FindAsync<CSIDriver>("", source.Spec.Driver, cancellation);
        source = source with { Settings = driver?.Spec };
        CsiRecord record = source.Error is { } error ? throw new ConfigException(error) : source.Record;
        await LockedAsync(record, () => BeginAsync(record), cancellation);
        var mount = new CsiMount(
            agent, source, record.IsAttached ? await new NodeAttachments(agent).WaitAsync(record, cancellation) : []);
        CsiExpansion? expansion = source.IsInline ? null : new CsiExpansion(agent, volume, mount);
        await LockedAsync(record, () => mount.PublishAsync(!volume.IsInUse, cancellation), cancellation);
        if (expansion is not null)
        {
            await LockedAsync(record, () => expansion.FollowAsync(volume.Persistent!, cancellation), cancellation);
        }

        if (expansion is not null || source.Settings?.RequiresRepublish == true)
        {
            agent.Drivers.Loops.Start(record.RecordFolder, stop => KeepAsync(source, mount, expansion, stop));
        }
    }

    public VolumeRoot RootOf(PodVolume volume)
    {
        var source = new CsiSource(volume, Settings: null);
        return new VolumeRoot(source.Record.Target)
        {
            IsReadOnly = source.IsReadOnly,
            // One pod's SELinux label would lock out the pods on other nodes.
            MayBeRelabelled = volume.Persistent?.Spec.AccessModes?.Contains("ReadWriteMany") != true,
        };
    }

    public async Task RemoveAsync(PodFolder folder, CancellationToken cancellation)
    {
        CsiRecord[] records = [.. CsiRecord.AllOf(folder)];
        await Task.WhenAll(records.Select(record => agent.Drivers.Loops.StopAsync(record.RecordFolder)));
        await Task.WhenAll(records.Select(record => RemoveAsync(record, cancellation)));
        if (Array.Exists(records, static record => record.IsAttached))
        {
            await new NodeAttachments(agent).TryReportAsync(cancellation);
        }
    }

    private static Task BeginAsync(CsiRecord record)
    {
        CsiRecord? found = record.Find();
        if (found?.IsAttached != record.IsAttached)
        {
            (record with { MayBePublished = found?.MayBePublished == true }).Write();
        }

        return Task.CompletedTask;
    }

    private Task LockedAsync(CsiRecord record, Func<Task> work, CancellationToken cancellation) =>
        agent.Drivers.Locks.RunAsync(record.UniqueName, work, cancellation);

    private async Task RemoveAsync(CsiRecord record, CancellationToken cancellation)
    {
        try
        {
            await LockedAsync(record, () => new CsiRelease(agent, record).RunAsync(cancellation), cancellation);
        }
        catch (IOException exception)
        {
            throw new IOException($"volume \"{record.Name}\" : {exception.Message}", exception);
        }
        finally
        {
            // Also after a failure: the record may have been handed over before it.
            Task unstaging = new CsiUnstaging(agent).StartAsync(record);
            await Task.WhenAny(unstaging.WaitAsync(UnstageWait, agent.Time, cancellation));
        }
    }

    /// <summary>Runs in the background, so that a hanging driver does not block the pod's worker.</summary>
    private async Task KeepAsync(CsiSource source, CsiMount mount, CsiExpansion? expansion, CancellationToken stop)
    {
        PodVolume volume = source.Volume;
        while (true)
        {
            await Task.Delay(agent.Settings.VolumeRefreshPeriod, agent.Time, stop);
            if (source.Settings?.RequiresRepublish == true && !volume.IsBlock)
            {
                await TryAsync(source, "FailedMount", () => mount.PublishAsync(changesGroup: true, stop), stop);
            }

            if (expansion is not null)
            {
                await TryAsync(source, "VolumeResizeFailed", async () => await expansion.FollowAsync(
                    await agent.Client.GetAsync<PersistentVolume>("", volume.Name, stop), stop), stop);
            }
        }
    }

    private async Task TryAsync(CsiSource source, string reason, Func<Task> work, CancellationToken stop)
    {
        try
        {
            await LockedAsync(source.Record, work, stop);
        }
        catch (Exception exception) when (exception is IOException or ConfigException or UnauthorizedAccessException)
        {
            agent.Events.Warning(source.Volume.Pod, "", reason, VolumeException.TextOf(source.Volume, exception));
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            agent.Logger.PodSyncFailed(PodIdentity.Of(source.Volume.Pod).ToString(), exception.Message);
        }
    }
}
