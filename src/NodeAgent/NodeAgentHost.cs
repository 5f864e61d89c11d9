using Keelson.Base;
using Keelson.Client;
using Keelson.Client.Events;
using Keelson.NodeAgent.Checks;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Devices;
using Keelson.NodeAgent.Eviction;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Nodes;
using Keelson.NodeAgent.Offline;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Serving;
using Keelson.NodeAgent.Static;
using Keelson.NodeAgent.Volumes;
using Keelson.NodeAgent.Volumes.Drivers;
using Keelson.NodeAgent.Workers;
using Keelson.Rpc.Server;
using Keelson.Rpc.Tunnels;

namespace Keelson.NodeAgent;

/// <summary>
/// A node's agent: runs the pods that are bound to the node, and reports them and the node. Its pods keep running when
/// it stops, and the node's next agent adopts them.
/// </summary>
public sealed class NodeAgentHost : IAsyncDisposable
{
    /// <summary>The version of Kubernetes whose node agent this stands in for.</summary>
    public static readonly string Version = KubernetesVersion.Newest.ToGitVersion();

    private readonly NodeAgentOptions _options;
    private readonly AgentContext _agent;
    private readonly PodWorkers _workers;
    private readonly EventRecorder _events;
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _stopPlugins = new();
    private readonly TaskCompletionSource _registered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NodeServer? _server;
    private NodeReports? _reports;
    private Task _loops = Task.CompletedTask;
    private Task _plugins = Task.CompletedTask;

    private NodeAgentHost(NodeAgentOptions options, RuntimeVersion version, RuntimeSupport support)
    {
        _options = options;
        var source = new EventSource { Component = "kubelet", Host = options.NodeName };
        _events = new EventRecorder(options.Client, source, options.Time, options.Logger);
        var logins = new ProviderLogins(options.Settings.CredentialProviders, options.Time, options.Logger);
        var registries = new RegistryHosts(options.Settings.Registries);
        ISlices? slices = support.UsesSystemd ? options.Slices : null;
        Invariant.Require(slices is not null || !support.UsesSystemd);
        _agent = new AgentContext
        {
            NodeName = options.NodeName,
            Client = options.Client,
            IsOffline = () => options.Contact?.IsOffline == true,
            LocalPods = options.Stored?.LocalPods,
            Node = new OwnNode(options.Client, options.NodeName),
            Watches = new ObjectWatches(options.Client, options.Time),
            Devices = new NodeDevices(options.Client, options.Settings, options.Time, options.Logger),
            Runtime = options.Runtime,
            Prober = options.Prober,
            Time = options.Time,
            Clock = new SteadyClock(options.Time),
            Machine = options.Node.Support,
            RuntimeSupport = support,
            Cgroups = new PodCgroups(options.Settings.CgroupRoot, options.Node.Support, slices)
            {
                PodProcessesMax = options.Settings.PodProcessesMax,
            },
            UserNamespaces = new UserNamespaces(options.Settings),
            Logger = options.Logger,
            Events = new PodEvents(_events, options.RecordsOnlyWarnings),
            Metrics = options.Metrics is { } page ? new NodeMetrics(page.Meter) : null,
            Pressure = new NodePressure(options.Settings.PressureHold),
            Settings = options.Settings,
            Allocatable = options.Node.Allocatable,
            Services = options.Services,
            WaitForServices = options.WaitForServices,
            IsolatePod = options.IsolatePod,
            IsStranded = sandbox => options.Network?.IsStranded(sandbox) == true,
            FindNetworkObstacle = () => options.Network?.FindObstacle(),
            FindLogins = async (image, cancellation) =>
                [.. await logins.FindAsync(image, cancellation), .. registries.FindLogins(image)],
            RuntimeName = version.Name,
            RuntimeVersion = version.Version,
            Addresses = options.Node.Addresses,
        };
        _workers = new PodWorkers(_agent);
        Checks = new NodeChecks(_agent, _workers, options.Network);
    }

    internal NodeChecks Checks { get; }

    internal IContainerRuntime Runtime => _options.Runtime;

    /// <summary>Completes when the node is registered. Only an agent that has started offline is not yet.</summary>
    internal Task Registered => _registered.Task;

    /// <summary>Completes when another machine turns out to be this node. The agent then stops reporting.</summary>
    internal Task<NodeCopyException> Displaced =>
        _reports!.Copies?.Yielded ?? new TaskCompletionSource<NodeCopyException>().Task;

    /// <summary>Connects masters with the node's port and its pods.</summary>
    internal TunnelConnector Connector => new OwnTargets(_agent, _workers, _server?.EndPoint).ConnectAsync;

    /// <summary>Returns when the node is registered and takes pods.</summary>
    /// <exception cref="RuntimeException">The container runtime cannot be reached.</exception>
    /// <exception cref="ApiException">The API server refused the node.</exception>
    public static async Task<NodeAgentHost> StartAsync(
        NodeAgentOptions options, CancellationToken cancellation = default)
    {
        RuntimeVersion version = await options.Runtime.VersionAsync(cancellation);
        RuntimeSupport support = await options.Runtime.ReadSupportAsync(cancellation);
        var host = new NodeAgentHost(
            options with { Node = NodeReservations.AddTo(options.Node, options.Settings) }, version, support);
        try
        {
            await host.BeginAsync(version, cancellation);
            return host;
        }
        catch (Exception exception)
        {
            await using NodeAgentHost failed = host;
            if (exception is NodeCopyException)
            {
                await failed.EndPodsAsync();
            }

            throw;
        }
    }

    /// <summary>Stops the agent, but none of its pods.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopWorkersAsync();
        await _stopPlugins.CancelAsync();
        await _plugins;
        await _agent.Devices.Plugins.DisposeAsync();
        await _agent.Drivers.Loops.StopAllAsync();
        await _agent.Drivers.Unstagings.StopAllAsync();
        await _agent.Watches.DisposeAsync();
        await _events.DisposeAsync();
        _stop.Dispose();
        _stopPlugins.Dispose();
    }

    /// <summary>
    /// Stops the agent's work, ends its pods within their grace periods, and releases them. Only disposal may follow.
    /// </summary>
    /// <exception cref="RuntimeException">The container runtime cannot be reached.</exception>
    /// <exception cref="IOException">Something of a pod is still in use.</exception>
    public Task EndPodsAsync() => EndPodsAsync(NodeShutdown.GraceMax, comesBack: false);

    /// <summary>
    /// Ends the pods of a machine that goes down: the node says so first, and Services stop using its pods.
    /// </summary>
    /// <param name="graceMax">Limits each pod's grace period.</param>
    /// <param name="comesBack">Whether stopped containers and their logs stay, as after a power cut.</param>
    internal async Task ShutDownAsync(TimeSpan graceMax, bool comesBack)
    {
        await StopWorkersAsync();
        await _reports!.ReportShutdownAsync();
        await EndPodsAsync(graceMax, comesBack);
    }

    /// <summary>
    /// For after the agent and all its pods have ended: takes their mounts, control groups and logs off the machine.
    /// Volumes on the disk stay, as after a restart of the machine.
    /// </summary>
    /// <exception cref="IOException">Something of a pod is still in use.</exception>
    public void ReleasePods() => ReleasePods(keepsLogs: false);

    private void ReleasePods(bool keepsLogs)
    {
        NodeSettings settings = _options.Settings;
        if (!settings.KeepsFiles)
        {
            return;
        }

        MountPoints.UnmountVolumes(settings.DataDirectory);
        foreach (string uid in PodFolder.All(settings.DataDirectory).Select(static folder => folder.Uid))
        {
            if (!keepsLogs)
            {
                new LogFiles(settings).Remove(uid);
            }

            _agent.Cgroups.RemoveUnlessSlice(uid);
        }
    }

    private async Task EndPodsAsync(TimeSpan graceMax, bool comesBack)
    {
        await StopWorkersAsync();
        Pod[] pods = [.. _workers.List().Select(static worker => worker.Pod)];
        await new NodeShutdown(_agent, graceMax)
        {
            KeepsContainers = comesBack,
            LeavesUnknown = comesBack && !Registered.IsCompleted,
        }.RunAsync(pods);
        await _agent.Drivers.Unstagings.StopAllAsync();
        ReleasePods(keepsLogs: comesBack);
        await _agent.Cgroups.RemoveAsync(pods.Select(static pod => pod.Metadata.Uid), CancellationToken.None);
    }

    /// <summary>Plugins stay registered, for the pods that end afterwards.</summary>
    private async Task StopWorkersAsync()
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        _options.Network?.Changed -= FollowChange;
        _options.Contact?.Changed -= FollowChange;
        _options.Pods.Disconnect(_options.NodeName);
        await _stop.CancelAsync();
        await _loops;
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        await Checks.DisposeAsync();
        await _workers.DisposeAsync();
    }

    private async Task BeginAsync(RuntimeVersion version, CancellationToken cancellation)
    {
        PrepareFiles();
        var images = new ImageCleanup(_agent, () => _workers.List().Select(static worker => worker.Pod));
        var eviction = new PressureEviction(_agent, _workers, images);
        var removals = new DirectoryRemovals(_agent);
        NodeDescription description = Describe(version);
        TimeProvider heartbeat = _agent.Time.Heartbeat();
        AgentContext reporting = _agent with { Time = heartbeat, Clock = new SteadyClock(heartbeat) };
        _reports = new NodeReports(reporting, description)
        {
            Copies = _options.MayHaveCopies ? new CopyGuard(reporting, description) : null,
            OnNodeRead = removals.Observe,
            Fingerprint = _options.Server?.CurrentFingerprint,
            FindPort = () => _server?.EndPoint.Port ?? 0,
            FindNetworkPlugins = () => _options.Network is { } network ? network.FindPlugins() : new(""),
        };
        _options.Network?.Changed += FollowChange;
        _options.Contact?.Changed += FollowChange;
        _agent.Pressure.Changed = _reports.Hasten;
        bool isOffline = _agent.IsOffline();
        IReadOnlyDictionary<string, string>? labels = _options.Stored?.NodeLabels;
        await (isOffline ? _reports.AssumeAsync(labels, cancellation) : RegisterAsync(cancellation));
        var pods = new StaticPods(_agent, _workers, _options.ReadManifest);
        pods.Compare();
        if (!isOffline)
        {
            await AdoptAsync(cancellation);
        }

        _options.Pods.Connect(_options.NodeName, _workers);
        _plugins = _agent.Settings.KeepsFiles ? ServePluginsAsync() : Task.CompletedTask;
        var loops = new ServerLoops(_agent.Time, _agent.Logger, _stop.Token);
        _loops = Task.WhenAll(
            isOffline ? loops.RunAsync(stop => RegisterLaterAsync(_options.Contact!, stop)) : Task.CompletedTask,
            loops.RunAsync(OnceRegistered(images.RunAsync)),
            loops.RunAsync(eviction.RunAsync),
            loops.RunAsync(OnceRegistered(_reports.RunAsync)),
            loops.RunAsync(OnceRegistered(removals.RunAsync)),
            loops.RunAsync(OnceRegistered(new DirectoryReports(_agent).RunAsync)),
            loops.RunAsync(stop => _options.Stored?.RunAsync(_agent.Client, stop) ?? Task.CompletedTask),
            loops.RunAsync(FollowRuntimeAsync),
            loops.RunAsync(RemoveLeakedSlicesAsync),
            loops.RunAsync(stop => EnforceReservationsAsync(description, stop)),
            loops.RunAsync(pods.RunAsync),
            loops.RunAsync(new ContainerLogRotation(_agent, _workers.Find).RunAsync));
    }

    private NodeDescription Describe(RuntimeVersion version)
    {
        NodeSystemInfo system = _options.Node.System.Clone();
        system.ContainerRuntimeVersion = version.ToString();
        return _options.Node with
        {
            System = system,
            Fingerprint = _options.Server?.Fingerprint ?? "",
            VolumeFolder = DirectoryVolume.FolderOf(_options.Settings),
        };
    }

    /// <summary>The port is opened only now, because a machine that is offline may not have its address.</summary>
    private async Task RegisterAsync(CancellationToken cancellation)
    {
        if (_server is null && _options.Server is { } serving)
        {
            var server = new NodeServer(_agent, _workers, serving) { Metrics = _options.Metrics, Checks = Checks };
            try
            {
                await server.StartAsync(cancellation);
            }
            catch
            {
                await server.DisposeAsync();
                throw;
            }

            _server = server;
        }

        await _reports!.RegisterAsync(cancellation);
    }

    private async Task AdoptAsync(CancellationToken cancellation)
    {
        await _workers.AdoptAsync(cancellation);
        _registered.TrySetResult();
    }

    private async Task RegisterLaterAsync(MasterContact contact, CancellationToken cancellation)
    {
        while (!Registered.IsCompleted && !Displaced.IsCompleted)
        {
            await contact.WaitUntilOnlineAsync(cancellation);
            try
            {
                await RegisterAsync(cancellation);
                await AdoptAsync(cancellation);
            }
            catch (Exception exception) when (ApiException.IsFailedRequest(exception)
                || exception is NodeCopyException or NodeNameKeptException)
            {
                _agent.Logger.NodeReportFailed(_agent.NodeName, exception.Message);
                await Task.Delay(RetryDelays.AfterLastingFailure, _agent.Time, cancellation);
            }
        }
    }

    /// <summary>For work that needs the cluster's Node, or has to know all pods of the node.</summary>
    private Func<CancellationToken, Task> OnceRegistered(Func<CancellationToken, Task> work) => async stop =>
    {
        await Registered.WaitAsync(stop);
        await work(stop);
    };

    private void FollowChange()
    {
        _reports!.Hasten();
        _workers.WakeAll();
    }

    private Task ServePluginsAsync()
    {
        _agent.Devices.Plugins.Changed = (Action)_reports!.Hasten + _workers.WakeAll;
        _agent.Devices.Drivers.Changed = _workers.WakeAll;
        var loops = new ServerLoops(_agent.Time, _agent.Logger, _stopPlugins.Token);
        var sockets = new DeviceSockets(_agent, _workers);
        return Task.WhenAll(
            loops.RunAsync(new PluginWatcher(_agent).RunAsync),
            loops.RunAsync(sockets.ServeRegistrationAsync),
            loops.RunAsync(sockets.ServePodResourcesAsync),
            loops.RunAsync(stop => _agent.Devices.Drivers.WipeSlicesAsync(_agent.Client, _agent.NodeName, stop)));
    }

    private async Task EnforceReservationsAsync(NodeDescription node, CancellationToken cancellation)
    {
        for (int failures = 1; ; failures++)
        {
            try
            {
                await NodeReservations.EnforceAsync(node, _agent.Settings, _agent.Cgroups, cancellation);
                _agent.Logger.Recovered(nameof(NodeLogMessages.ReservationsNotEnforced));
                return;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                _agent.Logger.ReservationsNotEnforced(_agent.NodeName, exception.Message);
            }

            await Task.Delay(RetryDelays.Growing.AfterFailures(failures), _agent.Time, cancellation);
        }
    }

    private async Task RemoveLeakedSlicesAsync(CancellationToken cancellation)
    {
        // There may be thousands of slices, and the node's start does not wait for them.
        await Task.Yield();
        await _agent.Cgroups.RemoveAsync(
            _agent.Cgroups.FindEmptySlices().Where(uid => _workers.Find(uid) is null), cancellation);
    }

    private void PrepareFiles()
    {
        if (!_options.Settings.KeepsFiles)
        {
            return;
        }

        Directory.CreateDirectory(_options.Settings.DataDirectory);
        new KubeletPaths(_options.Settings.DataDirectory).Create();
        new CsiUnstaging(_agent).Resume();
        _agent.Devices.Load();
        if (!Environment.IsPrivilegedProcess)
        {
            _agent.Logger.SecretsOnDisk(_options.Settings.DataDirectory);
        }
    }

    private async Task FollowRuntimeAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                Task following = _agent.Runtime.GetContainerEventsAsync(_workers.Wake, cancellation);
                // The stream does not report earlier events, so resync all pods.
                _workers.WakeAll();
                await following;
            }
            catch (RuntimeException exception)
            {
                _agent.Logger.RuntimeEventsInterrupted(_agent.NodeName, exception.Message);
            }

            await Task.Delay(RetryDelays.AfterFailure, _agent.Time, cancellation);
        }
    }
}
