using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>
/// Stages and publishes one volume of a pod (kubernetes, pkg/volume/csi/csi_attacher.go: MountDevice, and
/// csi_mounter.go: SetUpAt). The caller holds the volume's lock.
/// </summary>
/// <param name="agent">What the node's workers share.</param>
/// <param name="attachment">What the driver said when it attached the volume.</param>
internal sealed class CsiMount(AgentContext agent, CsiSource source, Dictionary<string, string> attachment)
{
    private readonly CsiRecord _record = source.Record;
    private readonly CsiSecrets _secrets = new(agent);

    /// <param name="changesGroup">False while containers have the files in use.</param>
    public async Task PublishAsync(bool changesGroup, CancellationToken cancellation)
    {
        DriverClient driver;
        HashSet<NodeCall> capabilities;
        try
        {
            driver = agent.Drivers.Get(_record.Driver);
            capabilities = await driver.GetCapabilitiesAsync(cancellation);
            if (IsStaged(capabilities) && !agent.Drivers.Staged.ContainsKey(_record.Staging))
            {
                await StageAsync(driver, capabilities, cancellation);
            }
        }
        catch (IOException exception) when (!source.IsInline)
        {
            throw new VolumeException(_record.IsBlock ? "SetUpDevice" : "MountDevice", exception.Message);
        }

        await PublishAsync(driver, capabilities, cancellation);
        if (changesGroup && source.NeedsGroup(capabilities))
        {
            VolumeGroups.Apply(agent, source.Volume, _record.Target, cancellation);
        }
    }

    /// <summary>False if the driver grows no volumes on nodes.</summary>
    public async Task<bool> ExpandAsync(Quantity size, CancellationToken cancellation)
    {
        DriverClient driver = agent.Drivers.Get(_record.Driver);
        HashSet<NodeCall> capabilities = await driver.GetCapabilitiesAsync(cancellation);
        if (!capabilities.Contains(NodeCall.ExpandVolume))
        {
            return false;
        }

        SecretReference? secret = source.Spec.NodeExpandSecretRef;
        var request = new NodeExpandVolumeRequest
        {
            VolumeId = _record.Handle,
            VolumePath = driver.NameOf(_record.Target),
            StagingTargetPath = IsStaged(capabilities) ? driver.NameOf(_record.Staging) : "",
            CapacityRange = new CapacityRange { RequiredBytes = size.Value },
            VolumeCapability = source.CapabilityOf(capabilities),
            Secrets = { await _secrets.ReadAsync("NodeExpandSecretRef", secret, cancellation) },
        };
        await driver.ExpandAsync(request, cancellation);
        return true;
    }

    private bool IsStaged(HashSet<NodeCall> capabilities) =>
        !source.IsInline && capabilities.Contains(NodeCall.StageUnstageVolume);

    /// <summary>The staging folder's existence records that the volume may be staged.</summary>
    private async Task StageAsync(DriverClient driver, HashSet<NodeCall> capabilities, CancellationToken cancellation)
    {
        var request = new NodeStageVolumeRequest
        {
            VolumeId = _record.Handle,
            PublishContext = { attachment },
            StagingTargetPath = driver.NameOf(_record.Staging),
            VolumeCapability = source.CapabilityOf(capabilities),
            Secrets = { await _secrets.ReadAsync("NodeStageSecretRef", source.Spec.NodeStageSecretRef, cancellation) },
            VolumeContext = { source.Spec.VolumeAttributes ?? [] },
        };
        bool isFirst = !Directory.Exists(_record.Staging);
        Directory.CreateDirectory(_record.Staging, FileModes.ClosedFolder);
        try
        {
            await driver.StageAsync(request, cancellation);
            agent.Drivers.Staged[_record.Staging] = true;
        }
        catch (DriverException exception) when (exception.IsFinal && isFirst)
        {
            _ = NativeFiles.TryRemove(_record.Staging);
            throw;
        }
    }

    private async Task PublishAsync(DriverClient driver, HashSet<NodeCall> capabilities, CancellationToken cancellation)
    {
        SecretReference? secret = source.Spec.NodePublishSecretRef;
        var request = new NodePublishVolumeRequest
        {
            VolumeId = _record.Handle,
            PublishContext = { attachment },
            StagingTargetPath = IsStaged(capabilities) ? driver.NameOf(_record.Staging) : "",
            TargetPath = driver.NameOf(_record.Target),
            VolumeCapability = source.CapabilityOf(capabilities),
            Readonly = source.IsReadOnly,
            Secrets = { await _secrets.ReadAsync("NodePublishSecretRef", secret, cancellation) },
            VolumeContext = { source.MakeContext() },
        };
        if (await _secrets.ReadTokensAsync(source, cancellation) is { } tokens)
        {
            bool areSecret = source.Settings?.ServiceAccountTokenInSecrets == true;
            (areSecret ? request.Secrets : request.VolumeContext)[CsiSource.TokensKey] = tokens;
        }

        bool isFirst = _record.Find()?.MayBePublished != true;
        if (isFirst)
        {
            (_record with { MayBePublished = true }).Write();
        }

        // The driver makes the target itself.
        Directory.CreateDirectory(Path.GetDirectoryName(_record.Target)!, FileModes.ClosedFolder);
        try
        {
            await driver.PublishAsync(request, cancellation);
        }
        catch (DriverException exception) when (exception.IsFinal && isFirst)
        {
            _record.Write();
            throw;
        }

        if (NativeFiles.TypeOf(_record.Target) is null)
        {
            throw new IOException($"the driver has published nothing at {_record.Target}: its container needs the "
                + "folders of pods and plugins with mountPropagation: Bidirectional");
        }
    }
}
