using System.Net;
using Keelson.Client;
using Keelson.Network;
using Keelson.Network.Rules;
using Keelson.Network.Services;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>
/// Writes a node's rules for services, host ports and policies, and opens the ports that belong to them. The rules stay
/// when it stops, and while the API server is unreachable.
/// </summary>
internal sealed class ServiceProxy : IAsyncDisposable
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FirewallPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BatchTimeMax = TimeSpan.FromSeconds(1);

    private readonly NodeNetworkOptions _options;
    private readonly ProxyInputs _inputs;
    private readonly Func<bool> _hasPodNetwork;
    private readonly ProxyMetrics _metrics;
    private readonly KernelTable[] _tables;
    private readonly OpenPorts<Relay> _relays;
    private readonly OpenPorts<int> _healthChecks;
    private readonly HostFirewall _firewall;
    private readonly TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TableLock _lock = new();
    private readonly HashSet<IPAddress> _relayAddresses = [];
    private readonly HashSet<string> _failingChecks = [];

    /// <summary>The settings that the current plans were made for; null if they have yet to be made.</summary>
    private (string Zone, string Addresses, bool HasPodNetwork)? _planned;

    private long? _checkedAt;
    private long? _firewallCheckedAt;
    private bool _isFailing;

    /// <param name="nameServer">Where the node serves DNS; null for nowhere.</param>
    /// <param name="hasPodNetwork">Whether our plugin gives pods their interfaces now.</param>
    /// <param name="metrics">Records the writes.</param>
    public ServiceProxy(
        NodeNetworkOptions options,
        ProxyInputs inputs,
        IPAddress? nameServer,
        Func<bool> hasPodNetwork,
        ProxyMetrics metrics)
    {
        _options = options;
        _inputs = inputs;
        _hasPodNetwork = hasPodNetwork;
        _metrics = metrics;
        _tables =
        [
            .. Enum.GetValues<IPFamily>().Select(family => new KernelTable(
                new ProxyNode(options.NodeName, family)
                {
                    NameServer = nameServer,
                    HasWireGuard = options.HasWireGuard,
                },
                options.Time,
                options.Logger)),
        ];
        _firewall = new HostFirewall(() => inputs.OwnNode, options.Time, options.Logger);
        Health = new ProxyHealth(options.Time);
        _relays = new OpenPorts<Relay>(OpenAsync, options.Logger);
        _healthChecks = new OpenPorts<int>(OpenAsync, options.Logger);
    }

    public ProxyHealth Health { get; }

    /// <summary>Returns <see cref="ProxyNode.Misleading"/>; asked at least every few seconds.</summary>
    public Func<IReadOnlyCollection<(string, IPAddress)>> FindMisleading { get; init; } = static () => [];

    /// <summary>Completes when the kernel has the rules of all services for the first time.</summary>
    public Task Written => _written.Task;

    private TimeProvider Time => _options.Time;

    public async Task RunAsync(CancellationToken cancellation)
    {
        var backoff = new Backoff(Time, "proxy");
        _inputs.HasDnsFailover = _tables[0].Rules.Node.NameServer is not null && await ProbeAsync(cancellation);
        await _inputs.WaitForSyncAsync(cancellation);
        while (true)
        {
            await _inputs.FollowPeersAsync(cancellation);
            long start = Time.GetTimestamp();
            if (await TrySyncAsync(cancellation))
            {
                // Batch changes for as long as the last write took, so that writing uses at most half a core.
                TimeSpan took = Time.GetElapsedTime(start);
                await Task.Delay(took < BatchTimeMax ? took : BatchTimeMax, Time, cancellation);
                await _inputs.WaitAsync(FirewallPeriod, cancellation);
            }
            else
            {
                await Task.Delay(backoff.Next(), Time, cancellation);
            }
        }
    }

    /// <summary>Takes the proxy's tables and addresses off the machine, after the proxy has run.</summary>
    /// <exception cref="IOException">A table or an address could not be removed.</exception>
    public async Task RemoveAsync()
    {
        foreach (KernelTable table in _tables.Where(static table => table.IsWritten))
        {
            await table.RemoveAsync(CancellationToken.None);
        }

        if (_tables.Any(static table => table.IsWritten))
        {
            await _firewall.SetAsync(await _firewall.ListChainsAsync(default), [], default);
        }

        foreach (IPAddress address in _relayAddresses)
        {
            LocalAddresses.RemoveRecorded(address, _options.DataDirectory);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _relays.DisposeAsync();
        await _healthChecks.DisposeAsync();
        _lock.Dispose();
    }

    private async Task<bool> ProbeAsync(CancellationToken cancellation)
    {
        try
        {
            await new Tool("nft", Time).RunAsync(["--check", DnsFailover.Probe], cancellation);
            return true;
        }
        catch (IOException exception)
        {
            _options.Logger.NoDnsFailover(exception.Message);
            return false;
        }
    }

    private async Task<bool> TrySyncAsync(CancellationToken cancellation)
    {
        try
        {
            await SyncAsync(cancellation);
            if (_isFailing)
            {
                _isFailing = false;
                _options.Logger.RulesWritten();
                _options.Logger.Recovered(nameof(ServiceLogMessages.RulesNotWritten));
            }

            _options.Logger.Recovered(nameof(ServiceLogMessages.ProxyFailed));
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (!_isFailing)
            {
                _isFailing = true;
                _options.Logger.RulesNotWritten(exception.Message);
            }
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            _planned = null;
            _options.Logger.ProxyFailed(exception);
        }

        _metrics.CountFailure();
        return false;
    }

    private async Task SyncAsync(CancellationToken cancellation)
    {
        long start = Time.GetTimestamp();
        Health.BeginWriting();
        IEnumerable<DateTimeOffset> triggers = _inputs.Triggers.Take();
        Plan();
        if (_lock.IsHeld || _tables.Any(static table => table.Rules.IsNeeded))
        {
            _lock.Take();
            await WriteAsync(cancellation);
        }

        _inputs.MarkWritten();
        _written.TrySetResult();
        Health.EndWriting(_tables.SelectMany(static table => table.Rules.Services.HealthChecks));
        _metrics.CountSync(Time.GetElapsedTime(start), Health.LastWritten, triggers);
        await _relays.SetAsync(_tables.SelectMany(static table => table.Rules.Services.Relays).ToHashSet());
        await _healthChecks.SetAsync(Health.Ports);
        if (_lock.IsHeld && IsDue(_firewallCheckedAt, FirewallPeriod))
        {
            _firewallCheckedAt = Time.GetTimestamp();
            await TryCheckAsync("firewall", CheckFirewallAsync(cancellation));
        }

        if (_lock.IsHeld && IsDue(_checkedAt, CheckPeriod))
        {
            _checkedAt = Time.GetTimestamp();
            await TryCheckAsync("tables", CheckAsync(cancellation));
        }
    }

    /// <summary>
    /// A listing can fail for another program's rules while ours can be written, so it causes no backoff.
    /// </summary>
    private async Task TryCheckAsync(string name, Task check)
    {
        try
        {
            await check;
            _failingChecks.Remove(name);
            _options.Logger.Recovered(nameof(ServiceLogMessages.RulesNotChecked), name);
        }
        catch (IOException exception)
        {
            if (_failingChecks.Add(name))
            {
                _options.Logger.RulesNotChecked(name, exception.Message);
            }
        }
    }

    private void Plan()
    {
        Node? node = _inputs.OwnNode;
        Health.Observe(node);
        IPAddress[] shared = node is not null && _options.HasWireGuard ? [.. Addresses.OfNode(node)] : [];
        IReadOnlyCollection<(string, IPAddress)> misleading = FindMisleading();
        (string Zone, string Addresses, bool HasPodNetwork) now = (
            node?.Metadata.Labels?.GetValueOrDefault(WellKnown.ZoneLabel) ?? "",
            string.Join<IPAddress>(' ', shared) + string.Concat(misleading),
            _hasPodNetwork());
        bool plansAll = _planned != now;
        foreach (KernelTable table in plansAll ? _tables : [])
        {
            ProxyNode own = table.Rules.Node;
            table.Reset(own with
            {
                Zone = now.Zone,
                Misleading = misleading,
                SharedAddress = Array.Find(shared, address => address.Family == own.Family),
            });
            _checkedAt = _firewallCheckedAt = null;
        }

        _planned = now;
        _inputs.Plan([.. _tables.Select(static table => table.Rules)], now.HasPodNetwork, plansAll);
    }

    private async Task WriteAsync(CancellationToken cancellation)
    {
        foreach (KernelTable table in _tables)
        {
            await table.WriteAsync(cancellation);
            try
            {
                StaleFlows.Delete(table.Rules.Node.Family, table.Rules.Services.TakeChangedUdp());
            }
            catch (IOException exception)
            {
                _options.Logger.FlowsNotDeleted(exception.Message);
            }
        }
    }

    private async Task CheckAsync(CancellationToken cancellation)
    {
        foreach (KernelTable table in _tables)
        {
            await table.CheckAsync(cancellation);
        }
    }

    /// <summary>A reload of the machine's firewall removes our rules in it, and often our own tables too.</summary>
    private async Task CheckFirewallAsync(CancellationToken cancellation)
    {
        ProxyNode[] written =
            [.. _tables.Where(static table => table.IsWritten).Select(static table => table.Rules.Node)];
        string chains = await _firewall.ListChainsAsync(cancellation);
        if (written.Any(node => new TableListing(node.Family, chains).IsEmpty))
        {
            _checkedAt = null;
        }

        if (_hasPodNetwork())
        {
            await _firewall.SetAsync(chains, written, cancellation);
        }
    }

    private bool IsDue(long? last, TimeSpan period) => last is not { } at || Time.GetElapsedTime(at) >= period;

    private Task<IAsyncDisposable> OpenAsync(Relay relay)
    {
        if (!IPAddress.IsLoopback(relay.Listen.Address))
        {
            LocalAddresses.Add(relay.Listen.Address, _options.DataDirectory);
            _relayAddresses.Add(relay.Listen.Address);
        }

        return Task.FromResult(TcpRelay.Start(relay, Time));
    }

    private Task<IAsyncDisposable> OpenAsync(int healthCheckPort) => PlainHttpServer.StartAsync(
        new IPEndPoint(IPAddress.IPv6Any, healthCheckPort),
        context => Health.RespondToServiceAsync(context, healthCheckPort));
}
