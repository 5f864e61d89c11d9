using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Devices.PluginMessages;
using static Keelson.NodeAgent.Devices.PluginMessages.DevicePlugin;

namespace Keelson.NodeAgent.Devices;

/// <summary>A device plugin that is connected, with the devices that it has listed last.</summary>
internal sealed record ConnectedPlugin(
    PluginSocket Socket, DevicePluginOptions Options, IReadOnlyList<PluginDevice> Devices)
{
    public IEnumerable<string> Healthy =>
        Devices.Where(static device => device.Health == "Healthy").Select(static device => device.Id);

    /// <summary>Empty if the plugin has no preference.</summary>
    public async Task<IEnumerable<string>> PreferAsync(ContainerPreference choice, CancellationToken cancellation)
    {
        var request = new PreferredAllocationRequest { Containers = { choice } };
        return !Options.GetPreferredAllocationAvailable ? [] : (await Socket.CallAsync(
            (channel, options) => new DevicePluginClient(channel).GetPreferredAllocationAsync(request, options),
            cancellation)).Containers.SelectMany(static container => container.Ids);
    }

    public async Task<ContainerEdits> AllocateAsync(IEnumerable<string> ids, CancellationToken cancellation)
    {
        var request = new DevicesOfContainers { Containers = { new DeviceIds { Ids = { ids } } } };
        AllocateResponse response = await Socket.CallAsync(
            (channel, options) => new DevicePluginClient(channel).AllocateAsync(request, options), cancellation);
        return response.Containers.FirstOrDefault() ?? throw new IOException(
            "no containers return in allocation response");
    }

    public Task PreStartAsync(IEnumerable<string> ids, CancellationToken cancellation) =>
        !Options.PreStartRequired ? Task.CompletedTask : Socket.CallAsync(
            (channel, options) =>
                new DevicePluginClient(channel).PreStartContainerAsync(new() { Ids = { ids } }, options),
            cancellation);
}
