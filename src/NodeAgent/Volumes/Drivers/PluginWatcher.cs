using System.Collections.Concurrent;
using Keelson.Base;
using Keelson.Client;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Devices;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.Objects.StorageV1;
using Keelson.Rpc.Server;
using Registered = (
    System.Action Forget, System.Func<System.Threading.CancellationToken, System.Threading.Tasks.Task>? Follow);
using RegistrationClient = Keelson.NodeAgent.Csi.Messages.Registration.RegistrationClient;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>
/// Registers the plugins whose sockets lie in plugins_registry, for as long as they do (kubernetes,
/// pkg/kubelet/pluginmanager, and pkg/volume/csi/csi_plugin.go: RegistrationHandler).
/// </summary>
internal sealed class PluginWatcher(AgentContext agent)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>How often a CSIDriver is read that asks for no updates of the node's limit, as it may later.</summary>
    private static readonly TimeSpan LimitPeriod = TimeSpan.FromMinutes(5);

    private static readonly EnumerationOptions AllFiles = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.Hidden | FileAttributes.ReparsePoint,
    };

    private readonly KubeletPaths _paths = new(agent.Settings.DataDirectory);
    private readonly CsiNodeInfo _info = new(agent);

    /// <summary>One loop for each socket, so that a plugin that hangs holds up no other.</summary>
    private readonly NamedLoops _loops = new();

    /// <summary>One loop for each driver that has ever registered.</summary>
    private readonly NamedLoops _limits = new();

    /// <summary>The drivers that the API server may still list for this node although their sockets are gone.</summary>
    private readonly ConcurrentDictionary<string, bool> _gone = new(StringComparer.Ordinal);

    /// <summary>The uid of the Node object for which the CSINode was made; empty before registration.</summary>
    private string _node = "";

    public async Task RunAsync(CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                string? error = await ValidateAsync(() => CompareAsync(cancellation));
                Report(_paths.Registry, error);
                await Task.Delay(error is null ? Period : RetryDelays.AfterLastingFailure, agent.Time, cancellation);
            }
        }
        finally
        {
            await _loops.StopAllAsync();
            await _limits.StopAllAsync();
        }
    }

    /// <summary>Null for a plugin that this node can use.</summary>
    private static string? Validate(PluginInfo info) =>
        info.Type != "CSIPlugin" ? $"no handler registered for plugin type: {info.Type}"
        : !info.SupportedVersions.Any(static version => version.TrimStart('v').Split('.')[0] == "1")
            ? $"could not find a supported version among [{string.Join(' ', info.SupportedVersions)}]: 1.x is needed"
        : null;

    private async Task CompareAsync(CancellationToken cancellation)
    {
        if (agent.Node.Latest.Metadata.Uid is var node && node != _node)
        {
            // A node that was deleted has lost its labels and its CSINode.
            await _loops.StopAllAsync();
            await _info.CreateAsync(cancellation);
            _node = node;
        }

        // A plugin that has started anew has a new socket at the old path.
        Dictionary<string, string> sockets = Directory.EnumerateFiles(_paths.Registry, "*", AllFiles)
            .Where(static path => NativeFiles.TypeOf(path) == FileType.Socket)
            .ToDictionary(static path => $"{path} {File.GetLastWriteTimeUtc(path).Ticks}");
        await Task.WhenAll(_loops.Names.Except(sockets.Keys).Select(_loops.StopAsync));
        foreach (string name in _gone.Keys.Where(_ => _node.Length > 0))
        {
            await _info.RemoveAsync(name, cancellation);
            _gone.TryRemove(name, out _);
        }

        foreach ((string name, string path) in sockets)
        {
            _loops.Start(name, stop => ServeAsync(path, stop));
        }
    }

    private async Task ServeAsync(string path, CancellationToken stop)
    {
        (Action? unregister, Func<CancellationToken, Task>? follow) = (null, null);
        void Remember(Registered given) => (unregister, follow) = given;
        void Forget() => Interlocked.Exchange(ref unregister, null)?.Invoke();

        try
        {
            string logged = "";
            while (await ValidateAsync(() => RegisterAsync(path, Remember, stop)) is { } error)
            {
                Forget();
                if (error != logged)
                {
                    agent.Logger.PluginFailed(path, logged = error);
                }

                await Task.Delay(RetryDelays.AfterLastingFailure, agent.Time, stop);
            }

            Report(path, error: null);
            if (follow is not null)
            {
                await follow(stop);
            }

            await Task.Delay(Timeout.InfiniteTimeSpan, agent.Time, stop);
        }
        finally
        {
            Forget();
            Report(path, error: null);
        }
    }

    /// <param name="error">Null if the subject works, or has gone.</param>
    private void Report(string subject, string? error)
    {
        if (error is null)
        {
            agent.Logger.Recovered(nameof(NodeLogMessages.PluginFailed), subject);
        }
        else
        {
            agent.Logger.PluginFailed(subject, error);
        }
    }

    /// <param name="registered">Gets what takes the registration back, and what to run until then.</param>
    private async Task RegisterAsync(string path, Action<Registered> registered, CancellationToken cancellation)
    {
        var socket = new PluginSocket(path, agent.Settings.DriverTimeout, agent.Time);
        PluginInfo info = await socket.CallAsync(
            static (channel, options) => new RegistrationClient(channel).GetInfoAsync(new InfoRequest(), options),
            cancellation);
        string endpoint = info.Endpoint.Length > 0 ? info.Endpoint : path;
        string? error = await ValidateAsync(() => NodeDevices.Handles(info.Type)
            ? RegisterDevicesAsync(info, endpoint, registered)
            : RegisterCsiAsync(info, endpoint, registered, cancellation));
        var status = new RegistrationStatus { PluginRegistered = error is null, Error = error ?? "" };
        // A registrar exits on being told of a failure, before it responds.
        string? notifyError = await ValidateAsync(() => socket.CallAsync(
            (channel, options) => new RegistrationClient(channel).NotifyRegistrationStatusAsync(status, options),
            cancellation));
        if ((error ?? notifyError) is { } reason)
        {
            throw new IOException(reason);
        }
    }

    private async Task RegisterDevicesAsync(PluginInfo info, string endpoint, Action<Registered> registered) =>
        registered(await agent.Devices.RegisterAsync(info, _paths.ToMachine(endpoint)));

    private async Task RegisterCsiAsync(
        PluginInfo info, string endpoint, Action<Registered> registered, CancellationToken cancellation)
    {
        var client = new DriverClient(
            Validate(info) is { } error ? throw new IOException(error) : info.Name,
            new PluginSocket(_paths.ToMachine(endpoint), agent.Settings.DriverTimeout, agent.Time),
            _paths.IsOwn(endpoint) ? null : _paths);
        NodeGetInfoResponse node = await client.DescribeNodeAsync(cancellation);
        agent.Drivers.Add(client);
        _limits.Start(client.Name, stop => FollowLimitAsync(client.Name, stop));
        registered((Forget, null));
        if (_node.Length > 0)
        {
            // A node that has started offline registers its drivers again once it has its Node.
            await _info.AddAsync(client.Name, node, cancellation);
        }

        agent.Logger.DriverRegistered(client.Name, endpoint);

        void Forget()
        {
            if (agent.Drivers.Remove(client))
            {
                _gone[client.Name] = true;
            }
        }
    }

    /// <summary>Asks a driver how many volumes the node can have, as often as its CSIDriver says.</summary>
    private async Task FollowLimitAsync(string name, CancellationToken stop)
    {
        for (long? seconds = null; ; await Task.Delay(DelayOf(seconds), agent.Time, stop))
        {
            string? error = !agent.Drivers.Has(name) ? null : await ValidateAsync(async () =>
            {
                seconds =
                    (await agent.Client.FindAsync<CSIDriver>("", name, stop))?.Spec.NodeAllocatableUpdatePeriodSeconds;
                if (seconds is not null)
                {
                    await _info.UpdateLimitAsync(name, await agent.Drivers.Get(name).DescribeNodeAsync(stop), stop);
                }
            });
            Report(name, error);
        }

        static TimeSpan DelayOf(long? seconds) =>
            seconds is { } given ? TimeSpan.FromSeconds(Math.Min(given, TimeSpan.SecondsPerDay)) : LimitPeriod;
    }

    private static async Task<string?> ValidateAsync(Func<Task> work)
    {
        try
        {
            await work();
            return null;
        }
        catch (Exception exception) when (exception is IOException or ApiException or HttpRequestException)
        {
            return exception.Message;
        }
    }
}
