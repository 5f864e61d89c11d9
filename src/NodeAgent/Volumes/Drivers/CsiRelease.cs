using Grpc.Core;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>
/// Releases a pod's CSI volume from its record: unpublishes it, then unstages it if no other pod uses it.
/// </summary>
internal sealed class CsiRelease(AgentContext agent, CsiRecord record)
{
    /// <summary>The caller holds the volume's lock. A driver that was never asked for it is not needed.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        if (record.MayBePublished)
        {
            DriverClient driver = agent.Drivers.Get(record.Driver);
            var request = new NodeUnpublishVolumeRequest
            {
                VolumeId = record.Handle,
                TargetPath = driver.NameOf(record.Target),
            };
            await UnlessGoneAsync(driver.UnpublishAsync(request, cancellation));
        }

        // Files that a driver has left there may be the volume's: they stay, and so does the pod.
        MountPoints.RemoveMountPoint(record.Target);
        if (record.MayBePublished)
        {
            RecordUnpublished();
        }

        if (!CsiRecord.AllOf(record.Folder.Data)
            .Any(one => one.Staging == record.Staging && one.RecordFolder != record.RecordFolder))
        {
            await UnstageAsync(cancellation);
        }

        record.Remove();
    }

    /// <summary>A volume that the driver no longer knows must not keep its pod for ever.</summary>
    private static async Task UnlessGoneAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (DriverException exception) when (exception.Code == StatusCode.NotFound)
        {
            // The caller unmounts what is still mounted.
        }
    }

    /// <summary>A full disk must not keep the pod whose removal would free it.</summary>
    private void RecordUnpublished()
    {
        try
        {
            (record with { MayBePublished = false }).Write();
        }
        catch (IOException)
        {
            // A retry unpublishes again, which drivers must allow.
        }
    }

    private async Task UnstageAsync(CancellationToken cancellation)
    {
        agent.Drivers.Staged.TryRemove(record.Staging, out _);
        // Check the mount table first: a file system whose server is gone cannot be queried.
        if (MountPoints.IsListed(record.Staging) || Directory.Exists(record.Staging))
        {
            DriverClient driver = agent.Drivers.Get(record.Driver);
            var request = new NodeUnstageVolumeRequest
            {
                VolumeId = record.Handle,
                StagingTargetPath = driver.NameOf(record.Staging),
            };
            await UnlessGoneAsync(driver.UnstageAsync(request, cancellation));
            MountPoints.RemoveMountPoint(record.Staging);
        }

        _ = NativeFiles.TryRemove(Path.GetDirectoryName(record.IsBlock ? record.Target : record.Staging)!);
    }
}
