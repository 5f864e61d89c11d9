using Keelson.Base;
using Keelson.Client;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Logging;
using Keelson.Objects.StorageV1;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>
/// The node's side of attaching. It adds a volume to volumesInUse, and mounts it only once a single status lists it in
/// both volumesInUse and volumesAttached. The controller removes a volume from volumesAttached only in a status that
/// does not have it in use, so that nothing is detached while it is being mounted (kubernetes,
/// pkg/volume/util/operationexecutor/operation_generator.go: GenerateVerifyControllerAttachedVolumeFunc).
/// </summary>
internal sealed class NodeAttachments(AgentContext agent)
{
    private const string Step = "WaitForAttach";
    private const int ResourceExhausted = (int)Grpc.Core.StatusCode.ResourceExhausted;

    private static readonly ExponentialBackoff Backoff = new(RetryDelays.UntilReady, RetryDelays.AfterFailure);

    /// <returns>What the driver said when it attached the volume.</returns>
    /// <exception cref="VolumeException">The volume is not attached in time.</exception>
    /// <exception cref="AttachmentLimitException">The node has no room for the volume.</exception>
    public async Task<Dictionary<string, string>> WaitAsync(CsiRecord record, CancellationToken cancellation)
    {
        DateTimeOffset end = agent.Clock.Now + agent.Settings.DriverTimeout;
        TimeSpan delay = Backoff.First;
        string name = CsiNames.OfAttachment(record.Driver, record.Handle, agent.NodeName);
        while ((await ReportAsync(cancellation)).VolumesAttached?.Exists(volume => volume.Name == record.UniqueName)
            != true)
        {
            if (agent.Clock.Now >= end)
            {
                throw await IsExhaustedAsync(record.Driver, name, cancellation)
                    ? new AttachmentLimitException()
                    : new VolumeException(Step, $"volume {record.Handle} is not attached according to node status");
            }

            await Task.Delay(delay, agent.Time, cancellation);
            delay = Backoff.After(delay);
        }

        return await agent.Client.GetAsync<VolumeAttachment>("", name, cancellation) switch
        {
            { Metadata.DeletionTimestamp: not null } =>
                throw new VolumeException(Step, "volume attachment is being deleted"),
            { Status.Attached: true } attachment => attachment.Status.AttachmentMetadata ?? [],
            var other => throw new VolumeException(Step, other.Status.AttachError?.Message ?? "it is not attached"),
        };
    }

    /// <summary>Brings volumesInUse up to date without waiting for the node's next report.</summary>
    public async Task TryReportAsync(CancellationToken cancellation)
    {
        try
        {
            await ReportAsync(cancellation);
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            // The node's next status report catches up.
            agent.Logger.NodeReportFailed(agent.NodeName, exception.Message);
        }
    }

    /// <summary>
    /// If so, the node's limit is corrected first, so that the pod's successor goes elsewhere. Only for drivers that
    /// declare a changing limit (kubernetes, pkg/volume/csi/csi_plugin.go: VerifyExhaustedResource).
    /// </summary>
    private async Task<bool> IsExhaustedAsync(string driver, string attachment, CancellationToken cancellation)
    {
        CSIDriver? described = await agent.Client.FindAsync<CSIDriver>("", driver, cancellation);
        if (described?.Spec.NodeAllocatableUpdatePeriodSeconds is null
            || (await FindErrorAsync(attachment, cancellation))?.ErrorCode != ResourceExhausted)
        {
            return false;
        }

        await new CsiNodeInfo(agent).UpdateLimitAsync(
            driver, await agent.Drivers.Get(driver).DescribeNodeAsync(cancellation), cancellation);
        return true;
    }

    private async Task<VolumeError?> FindErrorAsync(string attachment, CancellationToken cancellation)
    {
        try
        {
            return (await agent.Client.FindAsync<VolumeAttachment>("", attachment, cancellation))?.Status.AttachError;
        }
        catch (ApiException exception) when (exception.Reason == "Forbidden")
        {
            // A node may read only its own attachments, and one that does not exist is nobody's.
            return null;
        }
    }

    private async Task<NodeStatus> ReportAsync(CancellationToken cancellation)
    {
        Node node = null!;
        async Task WriteAsync()
        {
            node = await agent.Client.GetAsync<Node>("", agent.NodeName, cancellation);
            List<string>? inUse = CsiRecord.InUse(agent.Settings.DataDirectory);
            if (!(inUse ?? []).SequenceEqual(node.Status.VolumesInUse ?? []))
            {
                node.Status.VolumesInUse = inUse;
                node = await agent.Client.UpdateStatusAsync(node, cancellation);
            }
        }

        await agent.Drivers.Locks.RunAsync(Step, () => ConflictRetry.RepeatAsync(WriteAsync), cancellation);
        return node.Status;
    }
}
