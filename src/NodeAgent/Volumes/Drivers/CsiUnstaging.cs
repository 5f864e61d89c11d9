using Keelson.Base;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>
/// Unstages volumes that no pod has any more. Staging belongs to the node, so a failure keeps no pod, but the volume
/// stays in use, and therefore attached.
/// </summary>
internal sealed class CsiUnstaging(AgentContext agent)
{
    /// <summary>Goes on with what an earlier agent has left.</summary>
    public void Resume()
    {
        foreach (CsiRecord record in CsiRecord.AllToUnstage(agent.Settings.DataDirectory))
        {
            _ = StartAsync(record);
        }
    }

    /// <summary>Retries in the background, and completes when the volume needs no unstaging any more.</summary>
    public Task StartAsync(CsiRecord record) => File.Exists(record.UnstageFile)
        ? agent.Drivers.Unstagings.ReplaceAsync(record.UnstageFile, stop => RunAsync(record, stop))
        : Task.CompletedTask;

    private async Task RunAsync(CsiRecord record, CancellationToken stop)
    {
        string logged = "";
        for (int failures = 1; await TryAsync(record, stop) is { } error; failures++)
        {
            if (error != logged)
            {
                agent.Logger.UnstageFailed(record.Name, logged = error);
            }

            await Task.Delay(RetryDelays.Growing.AfterFailures(failures), agent.Time, stop);
        }

        agent.Logger.Recovered(nameof(NodeLogMessages.UnstageFailed), record.Name);
        if (record.IsAttached)
        {
            await new NodeAttachments(agent).TryReportAsync(stop);
        }
    }

    /// <summary>Null for success.</summary>
    private async Task<string?> TryAsync(CsiRecord record, CancellationToken stop)
    {
        try
        {
            await agent.Drivers.Locks.RunAsync(record.UniqueName, () => UnstageAsync(record, stop), stop);
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    /// <summary>A new pod of the volume stages it again, and hands it back at its own end.</summary>
    private async Task UnstageAsync(CsiRecord record, CancellationToken stop)
    {
        if (record.MayBeStaged
            && !CsiRecord.AllOf(record.Folder.Data).Any(other => other.Staging == record.Staging))
        {
            DriverClient driver = agent.Drivers.Get(record.Driver);
            var request = new NodeUnstageVolumeRequest
            {
                VolumeId = record.Handle,
                StagingTargetPath = driver.NameOf(record.Staging),
            };
            await driver.UnstageAsync(request, stop);
            MountPoints.RemoveMountPoint(record.Staging);
            record.RemoveNodeFolder();
        }

        File.Delete(record.UnstageFile);
    }
}
