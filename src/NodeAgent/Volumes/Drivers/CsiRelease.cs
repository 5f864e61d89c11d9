using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>
/// Releases a pod's CSI volume from its record: unpublishes it, and leaves it to <see cref="CsiUnstaging"/> if no other
/// pod uses it. Every error of the driver is retried, NOT_FOUND too: only the driver can undo what it has set up.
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
            await driver.UnpublishAsync(request, cancellation);
        }

        // Files that a driver has left there may be the volume's: they stay, and so does the pod.
        MountPoints.RemoveMountPoint(record.Target);
        if (record.MayBePublished)
        {
            RecordUnpublished();
        }

        if (!CsiRecord.AllOf(record.Folder.Data)
            .Any(other => other.Staging == record.Staging && other.RecordFolder != record.RecordFolder))
        {
            LeaveToNode();
        }

        record.Remove();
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

    private void LeaveToNode()
    {
        agent.Drivers.Staged.TryRemove(record.Staging, out _);
        if (record.MayBeStaged)
        {
            record.MoveToUnstage();
        }
        else
        {
            record.RemoveNodeFolder();
        }
    }
}
