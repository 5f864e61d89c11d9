using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Files;
using NodeClient = Keelson.NodeAgent.Csi.Messages.Node.NodeClient;

namespace Keelson.NodeAgent.Csi;

/// <summary>The client for the Node service of a registered CSI driver.</summary>
/// <param name="name">As volumes name it.</param>
/// <param name="paths">For a driver that sees the node's folder where the kubelet's is; else null.</param>
internal sealed class DriverClient(string name, PluginSocket socket, KubeletPaths? paths)
{
    public string Name => name;

    /// <summary>What the driver calls a path in the node's folder.</summary>
    public string NameOf(string path) => paths?.ToManifest(path) ?? path;

    public Task<NodeGetInfoResponse> DescribeNodeAsync(CancellationToken cancellation) => socket.CallAsync(
        static (channel, options) => new NodeClient(channel).NodeGetInfoAsync(new NoFields(), options), cancellation);

    /// <summary>Fetched for each volume: the driver may have been replaced behind its socket.</summary>
    public async Task<HashSet<NodeCall>> GetCapabilitiesAsync(CancellationToken cancellation)
    {
        NodeGetCapabilitiesResponse response = await socket.CallAsync(
            static (channel, options) => new NodeClient(channel).NodeGetCapabilitiesAsync(new NoFields(), options),
            cancellation);
        return [.. response.Capabilities.Select(static capability => capability.Rpc?.Type ?? NodeCall.Unknown)];
    }

    public Task StageAsync(NodeStageVolumeRequest request, CancellationToken cancellation) => socket.CallAsync(
        (channel, options) => new NodeClient(channel).NodeStageVolumeAsync(request, options), cancellation);

    public Task UnstageAsync(NodeUnstageVolumeRequest request, CancellationToken cancellation) => socket.CallAsync(
        (channel, options) => new NodeClient(channel).NodeUnstageVolumeAsync(request, options), cancellation);

    public Task PublishAsync(NodePublishVolumeRequest request, CancellationToken cancellation) => socket.CallAsync(
        (channel, options) => new NodeClient(channel).NodePublishVolumeAsync(request, options), cancellation);

    public Task UnpublishAsync(NodeUnpublishVolumeRequest request, CancellationToken cancellation) => socket.CallAsync(
        (channel, options) => new NodeClient(channel).NodeUnpublishVolumeAsync(request, options), cancellation);

    public Task ExpandAsync(NodeExpandVolumeRequest request, CancellationToken cancellation) => socket.CallAsync(
        (channel, options) => new NodeClient(channel).NodeExpandVolumeAsync(request, options), cancellation);
}
