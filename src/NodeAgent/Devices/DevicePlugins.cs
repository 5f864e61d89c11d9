using System.Collections.Concurrent;
using Keelson.Base;
using Keelson.Client;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Devices.PluginMessages;
using Keelson.NodeAgent.Logging;
using Keelson.Rpc.Certificates;
using Microsoft.Extensions.Logging;
using static Keelson.NodeAgent.Devices.PluginMessages.DevicePlugin;

namespace Keelson.NodeAgent.Devices;

/// <summary>
/// The device plugins of a node, and the extended resources that they offer (kubernetes, pkg/kubelet/cm/devicemanager).
/// </summary>
internal sealed class DevicePlugins(NodeSettings settings, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    public const string Version = "v1beta1";

    /// <summary>How long the node keeps the capacity of a plugin that has gone (endpointStopGracePeriod).</summary>
    private static readonly TimeSpan AbsenceMax = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<string, Resource> _resources = new(StringComparer.Ordinal);
    private readonly NamedLoops _loops = new();
    private readonly KeyedLock _registering = new();
    private readonly Lock _saving = new();

    /// <summary>Called when the number or the health of devices has changed.</summary>
    public Action? Changed { get; set; }

    public IEnumerable<(string Resource, ConnectedPlugin Plugin)> Connected =>
        from entry in _resources
        where entry.Value.Plugin is not null
        orderby entry.Key
        select (entry.Key, entry.Value.Plugin!);

    /// <summary>Pods wait for these resources after a restart, instead of starting without their devices.</summary>
    private string NamesFile => Path.Combine(settings.DataDirectory, "device-resources");

    /// <summary>Why a plugin cannot register, in the kubelet's words; null if it can.</summary>
    public static string? Validate(string resource, IEnumerable<string> versions) =>
        !versions.Contains(Version)
            ? $"requested API version \"{string.Join(' ', versions)}\" is not supported by kubelet. Supported version "
                + $"is [\"{Version}\"]"
        : !DeviceClaims.IsExtendedResource(resource) ? $"the ResourceName \"{resource}\" is invalid"
        : null;

    public void Load()
    {
        foreach (string name in File.Exists(NamesFile) ? File.ReadAllLines(NamesFile) : [])
        {
            _resources[name] = new Resource(null, null, time.GetTimestamp());
        }
    }

    public bool Offers(string resource) => _resources.ContainsKey(resource);

    /// <summary>Healthy, Unhealthy, or Unknown while its plugin is gone.</summary>
    public string HealthOf(string resource, string id) => _resources.GetValueOrDefault(resource)?.Plugin is { } plugin
        ? plugin.Healthy.Contains(id) ? "Healthy" : "Unhealthy"
        : "Unknown";

    /// <exception cref="IOException">The plugin is not connected.</exception>
    public ConnectedPlugin Get(string resource) => _resources.GetValueOrDefault(resource)?.Plugin
        ?? throw new IOException($"the device plugin for {resource} is not running");

    /// <summary>Follows a plugin from now on, in place of an earlier one of its resource.</summary>
    public Task AddAsync(string resource, string socket) => _registering.RunAsync(
        resource,
        async () =>
        {
            await _loops.StopAsync(resource);
            _resources.TryAdd(resource, new Resource(null, null, time.GetTimestamp()));
            Save();
            _loops.Start(resource, stop => FollowAsync(resource, socket, stop));
        },
        CancellationToken.None);

    /// <summary>Devices that are unhealthy, or whose plugin is gone, are not allocatable.</summary>
    public void Report(NodeStatus status)
    {
        foreach ((string name, Resource resource) in _resources)
        {
            bool isGone = resource.Plugin is null && time.GetElapsedTime(resource.Since) > AbsenceMax;
            Quantity reported = status.Capacity!.GetValueOrDefault(name);
            status.Capacity![name] = isGone ? default : resource.Count is { } count ? Quantity.Of(count) : reported;
            status.Allocatable![name] = Quantity.Of(resource.Plugin?.Healthy.Count() ?? 0);
            if (isGone && reported.IsZero && _resources.TryRemove(KeyValuePair.Create(name, resource)))
            {
                Save();
            }
        }
    }

    public async ValueTask DisposeAsync() => await _loops.StopAllAsync();

    private void Save()
    {
        lock (_saving)
        {
            PrivateFiles.Write(NamesFile, string.Join('\n', _resources.Keys.Order(StringComparer.Ordinal)));
        }
    }

    /// <summary>A plugin that comes back at its socket is used again, whether it registers or not.</summary>
    private async Task FollowAsync(string resource, string path, CancellationToken stop)
    {
        var socket = new PluginSocket(path, settings.DriverTimeout, time);
        for (string logged = ""; Offers(resource); await Task.Delay(RetryDelays.AfterFailure, time, stop))
        {
            try
            {
                DevicePluginOptions given = await socket.CallAsync(
                    static (channel, options) =>
                        new DevicePluginClient(channel).GetDevicePluginOptionsAsync(new(), options),
                    stop);
                await socket.FollowAsync(
                    static (channel, options) => new DevicePluginClient(channel).ListAndWatch(new(), options),
                    list => Put(resource, new(socket, given, [.. list.Devices.DistinctBy(static device => device.Id)])),
                    stop);
            }
            catch (IOException exception) when (exception.Message != logged)
            {
                logger.DevicePluginLost(path, logged = exception.Message);
            }
            catch (IOException)
            {
                // This failure was logged at an earlier attempt.
            }
            finally
            {
                Put(resource, null);
            }
        }
    }

    private void Put(string name, ConnectedPlugin? plugin)
    {
        Resource? before = _resources.GetValueOrDefault(name);
        if (plugin is null && before?.Plugin is null)
        {
            return;
        }

        _resources[name] = new Resource(plugin, plugin?.Devices.Count ?? before!.Count, time.GetTimestamp());
        if (before?.Plugin is null)
        {
            logger.DevicesRegistered(name);
        }

        if (before?.Count != plugin?.Devices.Count
            || before?.Plugin?.Healthy.SequenceEqual(plugin?.Healthy ?? []) != true)
        {
            Changed?.Invoke();
        }
    }

    /// <param name="Plugin">Null while the plugin is not connected.</param>
    /// <param name="Count">The number of devices, healthy or not; null if the plugin has not told this agent.</param>
    /// <param name="Since">The timestamp of the resource's last change.</param>
    private sealed record Resource(ConnectedPlugin? Plugin, int? Count, long Since);
}
