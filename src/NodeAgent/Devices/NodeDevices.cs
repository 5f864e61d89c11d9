using Keelson.Client;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Devices;

/// <summary>
/// The devices of a node's pods, from device plugins and from ResourceClaims. A pod gets them before its sandbox, and
/// waits while it cannot: a plugin that starts later than the agent, as after a reboot, fails no pod.
/// </summary>
internal sealed class NodeDevices
{
    private readonly NodeSettings _settings;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly DeviceRecords _records;
    private readonly PluginAssignments _assignments;
    private readonly ClaimPreparation _claims;

    public NodeDevices(ApiClient client, NodeSettings settings, TimeProvider time, ILogger logger)
    {
        (_settings, _time, _logger) = (settings, time, logger);
        (Plugins, Drivers) = (new(settings, time, logger), new(settings, time, logger));
        _records = new DeviceRecords(settings.DataDirectory);
        _assignments = new PluginAssignments(Plugins, _records);
        _claims = new ClaimPreparation(client, Drivers, _records);
    }

    public DevicePlugins Plugins { get; }

    public ResourceDrivers Drivers { get; }

    /// <summary>Whether a plugin of this type in plugins_registry is one for devices.</summary>
    public static bool Handles(string type) => type is "DRAPlugin" or "DevicePlugin";

    /// <summary>Reads what an earlier agent has left.</summary>
    public void Load()
    {
        _records.Load(_logger.DeviceRecordDamaged);
        Plugins.Load();
    }

    /// <returns>What to call when the plugin has gone, and what to run until then.</returns>
    /// <exception cref="IOException">The node cannot use it.</exception>
    public async Task<(Action Forget, Func<CancellationToken, Task>? Follow)> RegisterAsync(
        PluginInfo info, string socket)
    {
        if (info.Type == "DevicePlugin")
        {
            await (DevicePlugins.Validate(info.Name, info.SupportedVersions) is { } error
                ? throw new IOException(error)
                : Plugins.AddAsync(info.Name, socket));
            return (static () => { }, null);
        }

        string service = ResourceDriver.Services.Intersect(info.SupportedVersions).FirstOrDefault()
            ?? throw new IOException("none of services supported by the plugin "
            + $"({string.Join(' ', info.SupportedVersions)}) "
                + $"are supported by the kubelet ({string.Join(' ', ResourceDriver.Services)})");
        var plugin = new PluginSocket(socket, _settings.DriverTimeout, _time);
        var driver =
            new ResourceDriver(info.Name, service, plugin) { Health = new(plugin, _time, () => Drivers.Changed()) };
        Drivers.Add(driver);
        _logger.DevicesRegistered(info.Name);
        return (() => Drivers.Remove(driver), driver.Health.FollowAsync);
    }

    public bool AreHeldBy(string uid) => _records.Has(uid);

    /// <summary>By container; null if the pod has no devices.</summary>
    public ILookup<string, ResourceStatus>? HealthOf(Pod pod) => !AreHeldBy(pod.Metadata.Uid) ? null : (
        from container in (pod.Spec.InitContainers ?? []).Concat(pod.Spec.Containers ?? [])
        from status in HealthOf(Of(pod, container))
        select (container.Name, Status: status)).ToLookup(static each => each.Name, static each => each.Status);

    public ContainerDevices Of(Pod pod, Container container) => new(pod, container, _records[pod.Metadata.Uid]);

    /// <exception cref="IOException">The pod has to wait.</exception>
    /// <exception cref="ApiException">A claim cannot be read.</exception>
    public async Task PrepareAsync(Pod pod, CancellationToken cancellation)
    {
        if (_settings.KeepsFiles)
        {
            await _assignments.AssignAsync(pod, cancellation);
            await _claims.PrepareAsync(pod, cancellation);
        }
    }

    /// <summary>Lets plugins that ask for it reset their devices. One that is not running cannot ask.</summary>
    /// <exception cref="IOException">A plugin has failed.</exception>
    public Task PreStartAsync(ContainerDevices devices, CancellationToken cancellation) => Task.WhenAll(
        from assignment in devices.Assignments
        join connected in Plugins.Connected on assignment.Resource equals connected.Resource
        select connected.Plugin.PreStartAsync(assignment.Ids, cancellation));

    /// <exception cref="IOException">A driver has failed.</exception>
    public Task ReleaseAsync(string uid, CancellationToken cancellation)
    {
        _assignments.Release(uid);
        return _claims.ReleaseAsync(uid, cancellation);
    }

    private IEnumerable<ResourceStatus> HealthOf(ContainerDevices devices) =>
    [
        .. devices.Assignments.OrderBy(static each => each.Resource, StringComparer.Ordinal)
        .Select(each => new ResourceStatus
        {
            Name = each.Resource,
            Resources = [.. each.Ids.Select(
                id => new ResourceHealth { ResourceID = id, Health = Plugins.HealthOf(each.Resource, id) })],
        }),
        .. devices.ByUse.Where(static use => use.Devices.Any()).Select(use => new ResourceStatus
        {
            Name = use.Name,
            Resources = [.. use.Devices.Select(Drivers.HealthOf).DistinctBy(static health => health.ResourceID)],
        }),
    ];
}
