using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Keelson.Client.Caches;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>Keeps a node's network plugin installed, and its routes to other nodes as the plan says.</summary>
internal sealed class PodNetwork : IObjectHandler<Node>
{
    /// <summary>How often to check for changes that others made on the machine.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    /// <summary>A full sync reads all nodes and routes. So those become rarer, in steps of this many nodes.</summary>
    private const int NodesPerStep = 500;

    /// <summary>The least time between two full syncs, for each such step.</summary>
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(200);

    /// <summary>Another plugin's file may be missing for a while during its upgrade.</summary>
    private static readonly TimeSpan ReturnDelay = TimeSpan.FromSeconds(40);

    private readonly Lock _lock = new();
    private readonly PodNetworkOptions _options;
    private readonly string _dataDirectory;
    private readonly CniInstallation _files;
    private readonly EncryptedRangesFile _encrypted;
    private readonly SteadyClock _clock;
    private readonly WakeSignal _signal;
    private readonly ConcurrentDictionary<string, bool> _changedNodes = new(StringComparer.Ordinal);
    private readonly ProblemLog _log;

    /// <summary>What the kernel has; null if only a full sync can tell.</summary>
    private RoutePlan? _written;

    private volatile bool _needsFullSync;
    private volatile PodPluginChoice _choice = new();
    private volatile bool _hasOther;
    private volatile RouteSettings? _vxlan;
    private bool _hasWritten;
    private bool _mayLackGateways = true;

    /// <summary>The node has withdrawn its routes, and another plugin is there to connect the pods.</summary>
    private volatile bool _isSucceeded;

    private volatile bool _hasEnded;
    private DateTimeOffset? _otherGoneAt;

    public PodNetwork(PodNetworkOptions options)
    {
        _options = options;
        _dataDirectory = Path.GetFullPath(Path.Combine(options.DataDirectory, "cni"));
        _files = new CniInstallation(options.CniFolders, _dataDirectory);
        _encrypted = new EncryptedRangesFile(options.DataDirectory);
        _log = new ProblemLog(options.Logger);
        _clock = new SteadyClock(options.Time);
        _signal = new WakeSignal(options.Time, _clock);
        try
        {
            _choice = _choice.After(ReadFacts(FindOther(), []));
            _vxlan = (IsOurs || options.Mode == PodNetworkMode.Vxlan) && ReadSettings([]) is { MayUseVxlan: true } used
                ? used
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The first sync in RunAsync reports the error.
        }
    }

    /// <summary>Whether pods get their interfaces from our plugin. It is known before the node has a range.</summary>
    public bool IsOurs => _choice.IsOurs;

    /// <summary>The settings of the VXLAN links that the node has or may get; null if it makes none.</summary>
    public RouteSettings? Vxlan => _vxlan;

    /// <summary>The plugins that the node's annotations should name; null if that is not known.</summary>
    public NodePlugins? FindPlugins() => _options.Mode == PodNetworkMode.None
        ? TryRead(() => new NodePlugins(_files.FindOther()?.Type ?? ""))
        : _choice.Plugins;

    /// <summary>The settings that the runtime gives our plugin; null unless that connects the pods.</summary>
    public JsonObject? ReadOwnPlugin() => IsOurs ? TryRead(() => _files.ReadOwnPart() as JsonObject) : null;

    /// <summary>Why a new pod would get another network than the cluster's; null if it would not.</summary>
    public string? FindObstacle() => IsOurs && TryRead(_files.FindPreferred) is { } path
        ? $"the cluster uses Keelson's pod network, but the runtime would use {path}; if this lasts, remove that file"
        : null;

    /// <summary>Whether a sandbox has a link of this plugin although another plugin has taken over.</summary>
    /// <exception cref="IOException">The kernel's links cannot be read.</exception>
    public bool IsStranded(string sandboxId)
    {
        bool hasLink = false;
        if (_isSucceeded)
        {
            _options.OnNode(() =>
            {
                using var kernel = new KernelNetwork();
                // containerd and CRI-O both give a pod's first interface this name.
                hasLink = kernel.Links.Find(PodInterfaces.NameOf(sandboxId, "eth0")) is not null;
            });
        }

        return hasLink;
    }

    /// <summary>
    /// Returns if the mode is None; otherwise runs until cancelled. What it has set up stays, so that pods do not
    /// notice a restart.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        _options.Nodes.AddHandler(this);
        await Task.Yield();
        _ = WakeWhenSyncedAsync(cancellation);
        using var folder = new CniFolderWatch(_options.CniFolders.Configuration, RequestFullSync);
        while (Sync(_options.Nodes.HasSynced ? _options.Nodes.Lister.List() : []) || !_hasEnded)
        {
            folder.TryStart();
            int steps = _options.Nodes.Lister.List().Count / NodesPerStep;
            await Task.Delay(steps * BatchTime, _options.Time, cancellation);
            DateTimeOffset due = _clock.Now + (Math.Max(1, steps) * Period);
            do
            {
                await _signal.WaitAsync(due, cancellation);
            }
            while (!_needsFullSync && _clock.Now < due && TryFollowNodes());

            _needsFullSync = false;
            _changedNodes.Clear();
        }
    }

    /// <summary>Reconciles the machine once, and logs new problems. False if it is left to others.</summary>
    public bool Sync(IReadOnlyList<Node> nodes)
    {
        lock (_lock)
        {
            List<string> problems = [];
            _written = null;
            try
            {
                _options.OnNode(() => Reconcile(nodes, problems));
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                bool lacksRights = exception is UnauthorizedAccessException or NetlinkException { IsForbidden: true };
                problems.Add(exception.Message + (lacksRights ? "; run as root, or with --pod-network none" : ""));
            }

            _log.Set(problems);
            return !_hasEnded && !_choice.HasLeft;
        }
    }

    /// <summary>For after the pods have ended: takes links, routes and the plugin's files off the machine.</summary>
    /// <exception cref="IOException">The kernel or a file system refused.</exception>
    public void Remove()
    {
        lock (_lock)
        {
            (_hasEnded, _written) = (true, null);
            if (!_hasWritten && !_files.IsInstalled)
            {
                return;
            }

            _options.OnNode(() =>
            {
                using var kernel = new KernelNetwork();
                PodInterfaces.RemoveAll(kernel, _dataDirectory, static _ => true);
                Withdraw(kernel);
            });
            _files.RemovePrograms(_options.Program);
            _hasWritten = false;
        }
    }

    void IObjectHandler<Node>.Added(Node value) => WakeIf(value, RoutedNode.Of(value) is not null, _hasOther);

    void IObjectHandler<Node>.Updated(Node before, Node after) =>
        WakeIf(after, RoutedNode.Differ(before, after), _hasOther && NodePlugins.Differ(before, after));

    void IObjectHandler<Node>.Deleted(Node last) => WakeIf(last, RoutedNode.Of(last) is not null, _hasOther);

    private static T? TryRead<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The next sync reports the error.
            return null;
        }
    }

    /// <summary>Waits for all nodes: a plan for only some would remove the routes to the others.</summary>
    private async Task WakeWhenSyncedAsync(CancellationToken cancellation)
    {
        await _options.Nodes.WaitForVersionAsync(0, cancellation);
        RequestFullSync();
        if (_options.WhenGuarded() is { IsCompleted: false } guard)
        {
            await guard.WaitAsync(cancellation);
            RequestFullSync();
        }
    }

    private void RequestFullSync()
    {
        _needsFullSync = true;
        _signal.Set();
    }

    private void WakeIf(Node node, bool changesRoutes, bool mayChangePlugin)
    {
        if (mayChangePlugin)
        {
            RequestFullSync();
        }
        else if (changesRoutes)
        {
            _changedNodes[node.Metadata.Name] = true;
            _signal.Set();
        }
    }

    /// <summary>Writes the routes of the nodes that changed. False if that takes a full sync.</summary>
    private bool TryFollowNodes()
    {
        lock (_lock)
        {
            if (_written is null)
            {
                return false;
            }

            try
            {
                _options.OnNode(FollowNodes);
                return _written is not null;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // The full sync reports the error.
                return false;
            }
        }
    }

    private void FollowNodes()
    {
        using var kernel = new KernelNetwork();
        List<string> problems = [];
        foreach (string name in _changedNodes.Keys.Where(name => _changedNodes.TryRemove(name, out _)))
        {
            RoutedNode? node = _options.Nodes.Lister.Find("", name) is { } found ? RoutedNode.Of(found) : null;
            if (_written?.Replace(name, node) is not var (before, after))
            {
                _written = null;
                return;
            }

            new RouteWriter(kernel, problems).Replace(before, after);
        }

        if (problems.Count != 0)
        {
            _written = null;
        }
    }

    private void Reconcile(IReadOnlyList<Node> nodes, List<string> problems)
    {
        if (_hasEnded)
        {
            return;
        }

        CniFile? found = FindOther();
        _hasOther = found is not null;
        _otherGoneAt = found is null ? _otherGoneAt ?? _clock.Now : null;
        PodPluginChoice before = _choice;
        _choice = before.After(ReadFacts(found, nodes));
        _isSucceeded = before.HasLeft && _choice.HasSuccessor;
        if (_choice != before)
        {
            _options.Changed?.Invoke();
        }

        if (_choice.HasLeft)
        {
            return;
        }

        if (!IsOurs && _options.Mode is PodNetworkMode.Auto or PodNetworkMode.None)
        {
            Leave(_choice.HasSuccessor ? found?.Path : null);
            return;
        }

        _files.KeepOrder(IsOurs);
        using var kernel = new KernelNetwork();
        var writer = new RouteWriter(kernel, problems) { MayAddTunnels = _options.WhenGuarded().IsCompleted };
        RouteSettings settings = ReadSettings(problems);
        SetVxlan(settings.MayUseVxlan ? settings : null);
        List<MachineAddress> machine = writer.ReadMachine();
        if (RoutePlan.Of(_options.NodeName, nodes, machine, settings.Mode, IsOurs) is not { } plan)
        {
            writer.Reject(_options.Mode == PodNetworkMode.WireGuard ? _encrypted.Read() : []);
            return;
        }

        plan.GivenMtu = _options.Mtu;
        problems.AddRange(plan.Problems);
        if (_options.IsHidden() && plan.Tunnels.SelectMany(static tunnel => tunnel.Peers)
            .Any(peer => !machine.Exists(own => own.Network.Contains(peer.Node))))
        {
            problems.Add(
                "a NAT lies between this node and its masters, so its pods cannot talk to those in other networks: "
                + "give all machines --pod-network wireguard");
        }

        writer.Write(plan.Tunnels, plan.Routes, settings);
        (_hasWritten, _written) = (true, problems.Count == 0 && writer.MayAddTunnels ? plan : null);
        if (plan.OwnRanges.Count > 0)
        {
            if (_mayLackGateways)
            {
                PodInterfaces.RestoreGateways(kernel, _dataDirectory, plan.OwnRanges);
                _mayLackGateways = false;
            }

            Install(plan);
        }

        _encrypted.Write(plan.EncryptedRanges);
    }

    private CniFile? FindOther() => _options.Mode == PodNetworkMode.None ? null : _files.FindOther();

    private PluginFacts ReadFacts(CniFile? other, IReadOnlyList<Node> nodes) =>
        new(_options.Mode, _options.NodeName, nodes)
        {
            Other = other?.Type,
            IsInstalled = _files.IsInstalled,
            IsPutFirst = _files.IsPutFirst,
            MayReturn = _choice.HasLeft && MayReturn(),
        };

    private void SetVxlan(RouteSettings? settings)
    {
        if (_vxlan != settings)
        {
            _vxlan = settings;
            _options.Changed?.Invoke();
        }
    }

    private void Install(RoutePlan plan)
    {
        foreach (IPNetwork range in plan.OwnRanges)
        {
            NetworkSysctls.TurnOnForwarding(range.BaseAddress.Family);
        }

        if (IsOurs && _files.Install(_options.Program, plan.OwnRanges, plan.PodMtu))
        {
            _options.Logger.PodNetworkReady(string.Join(',', plan.OwnRanges), plan.PodMtu);
        }
    }

    /// <summary>Pods that still have our links are cut off, and do not wait.</summary>
    private bool MayReturn()
    {
        if (_otherGoneAt is not { } goneAt)
        {
            return false;
        }

        using var kernel = new KernelNetwork();
        return _clock.Now - goneAt >= ReturnDelay
            || kernel.Links.List().Exists(static link => PodInterfaces.IsName(link.Name));
    }

    private void Leave(string? other)
    {
        if (_hasWritten || _files.IsInstalled)
        {
            using var kernel = new KernelNetwork();
            _hasWritten = true;
            Withdraw(kernel);
        }

        if (Directory.Exists(_dataDirectory) && _files.FindOther() is not null)
        {
            using var kernel = new KernelNetwork();
            _mayLackGateways = true;
            PodInterfaces.RemoveGateways(kernel, _dataDirectory);
            _isSucceeded = true;
        }

        (_vxlan, _choice) = (null, _choice with { HasLeft = true });
        _options.Changed?.Invoke();
        _hasEnded = _options.Mode == PodNetworkMode.None;
        if (other is not null)
        {
            _options.Logger.PodNetworkLeft(other);
        }
    }

    /// <summary>Running pods keep their links.</summary>
    private void Withdraw(KernelNetwork kernel)
    {
        List<string> problems = [];
        new RouteWriter(kernel, problems).Write([], [], new RouteSettings(PodNetworkMode.None));
        if (problems.Count > 0)
        {
            throw new IOException(problems[0]);
        }

        _files.RemoveConfiguration();
        _encrypted.Write([]);
    }

    private RouteSettings ReadSettings(List<string> problems)
    {
        var settings = new RouteSettings(_options.Mode);
        try
        {
            return File.Exists(_options.FlannelFile)
                ? settings.WithFlannel(File.ReadAllText(_options.FlannelFile))
                : settings;
        }
        catch (FormatException exception)
        {
            problems.Add($"{_options.FlannelFile} is ignored: {exception.Message}");
            return settings;
        }
    }
}
