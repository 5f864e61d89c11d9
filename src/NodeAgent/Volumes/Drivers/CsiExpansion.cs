using Grpc.Core;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Csi;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>Follows the size of one pod's persistent volume, by <see cref="ExpansionRules"/>.</summary>
internal sealed class CsiExpansion(AgentContext agent, PodVolume volume, CsiMount mount)
{
    private const string Step = "NodeExpandVolume";

    /// <summary>The size that the volume has on this node.</summary>
    private Quantity _size = ExpansionRules.SizeOf(volume.Claim!);

    /// <summary>The driver grows the volume only when a pod is about to start with it.</summary>
    private bool _isRefusedInUse;

    /// <exception cref="VolumeException">The driver has failed.</exception>
    public async Task FollowAsync(PersistentVolume latest, CancellationToken cancellation)
    {
        Quantity offered = latest.Spec.Capacity?.GetValueOrDefault(ExpansionRules.Storage) ?? default;
        if (offered <= _size || _isRefusedInUse)
        {
            return;
        }

        PersistentVolumeClaim claim = await ReadAsync(cancellation);
        if (volume.IsReadOnly)
        {
            _size = offered;
            agent.Events.OfClaim(volume.Pod, claim, "Warning", "FileSystemResizeFailed",
                $"MountVolume.{Step} failed for volume \"{volume.Name}\" requested read-only file system");
        }
        else if (ExpansionRules.SizeToRequest(claim, offered) is { } size)
        {
            await ExpandAsync(claim, size, cancellation);
        }
        else if (ExpansionRules.IsFinished(claim, offered))
        {
            _size = offered;
        }
    }

    private async Task ExpandAsync(PersistentVolumeClaim claim, Quantity size, CancellationToken cancellation)
    {
        await WriteAsync(ExpansionRules.Start, cancellation);
        try
        {
            if (await mount.ExpandAsync(size, cancellation))
            {
                agent.Events.OfClaim(volume.Pod, claim, "Normal", "FileSystemResizeSuccessful",
                    $"MountVolume.{Step} succeeded for volume \"{volume.Name}\" {agent.NodeName}");
                if (!ExpansionRules.IsFinished(claim, size))
                {
                    await WriteAsync(status => ExpansionRules.Finish(status, size), cancellation);
                }
            }

            _size = size;
        }
        catch (DriverException exception)
        {
            if (exception.IsFinal)
            {
                await WriteAsync(
                    status => ExpansionRules.Fail(status, exception, agent.Time.GetUtcNow()), cancellation);
            }

            _isRefusedInUse = exception.Code == StatusCode.FailedPrecondition;
            if (!_isRefusedInUse)
            {
                throw new VolumeException(Step, exception.Message);
            }
        }
    }

    private Task<PersistentVolumeClaim> ReadAsync(CancellationToken cancellation) =>
        agent.Client.GetAsync<PersistentVolumeClaim>(
            volume.Pod.Metadata.Namespace, volume.Claim!.Metadata.Name, cancellation);

    private Task WriteAsync(Action<PersistentVolumeClaimStatus> change, CancellationToken cancellation) =>
        ConflictRetry.RepeatAsync(async () =>
        {
            PersistentVolumeClaim before = await ReadAsync(cancellation);
            PersistentVolumeClaim claim = before.Clone();
            change(claim.Status);
            if (!claim.DeepEquals(before))
            {
                await agent.Client.UpdateStatusAsync(claim, cancellation);
            }
        });
}
