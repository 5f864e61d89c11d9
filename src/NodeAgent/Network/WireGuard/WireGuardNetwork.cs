using System.Net;
using System.Net.Sockets;
using Keelson.Client.Caches;
using Keelson.Network.Routes;
using Keelson.Network.WireGuard;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.NodeAgent.Network.Routes;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>
/// Carries a node's pod traffic through WireGuard. <see cref="PodNetwork"/> makes the other nodes' ranges unreachable,
/// and the routes of the devices override that, so whatever fails here, no packet leaves in the clear.
/// </summary>
internal sealed class WireGuardNetwork
{
    /// <summary>How often the devices are asked what they have heard.</summary>
    private static readonly TimeSpan StepPeriod = TimeSpan.FromSeconds(2);

    /// <summary>The same while a handshake is expected.</summary>
    private static readonly TimeSpan QuickPeriod = TimeSpan.FromMilliseconds(200);

    /// <summary>How often to check for changes that others made on the machine.</summary>
    private static readonly TimeSpan RepairPeriod = TimeSpan.FromSeconds(10);

    private readonly WireGuardOptions _options;
    private readonly WireGuardTools _tools;
    private readonly SteadyClock _clock;
    private readonly WakeSignal _signal;
    private readonly KeyPublisher _publisher;
    private readonly MeshWriter _writer;
    private readonly ProblemLog _log;
    private readonly NameCache _names;

    /// <summary>What the machine has; null if it has to be written.</summary>
    private (MeshPlan Plan, DateTimeOffset At)? _written;

    private volatile bool _hasChanged;
    private volatile HashSet<(string, IPAddress)> _misleading = [];

    public WireGuardNetwork(WireGuardOptions options)
    {
        _options = options;
        _tools = new WireGuardTools(options.CommandPrefix, options.Time);
        _log = new ProblemLog(options.Logger);
        _names = new NameCache(options.Time) { Resolve = options.Resolve };
        _clock = new SteadyClock(options.Time);
        _signal = new WakeSignal(options.Time, _clock);
        _publisher = new KeyPublisher(options, _tools, _clock);
        _writer = new MeshWriter(options, _tools);
        options.Nodes.AddHandler(new FieldHandler<Node>(MeshPlan.FieldsOf, _ =>
        {
            _hasChanged = true;
            _signal.Set();
        }));
    }

    /// <inheritdoc cref="MeshPaths.FindMisleading"/>
    public IReadOnlyCollection<(string Node, IPAddress Address)> Misleading => _misleading;

    private Node? OwnNode => _options.Nodes.Lister.Find("", _options.NodeName);

    /// <summary>What it has set up stays, so that pods do not notice a restart.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        // A plan for only some nodes would remove the others.
        await _options.Nodes.WaitForVersionAsync(0, cancellation);
        while (true)
        {
            long start = _options.Time.GetTimestamp();
            await StepAsync(cancellation);
            // However many nodes change, the steps take at most half of the time.
            await Task.Delay(_options.Time.GetElapsedTime(start), _options.Time, cancellation);
            bool isQuick = _writer.Paths.Direct.ExpectsResponse || _writer.Paths.Relayed.ExpectsResponse;
            await _signal.WaitAsync(
                _clock.Now + (isQuick && _written is not null ? QuickPeriod : StepPeriod), cancellation);
        }
    }

    /// <summary>Reconciles the machine once, and logs new problems.</summary>
    public async Task StepAsync(CancellationToken cancellation)
    {
        List<string> problems = [];
        try
        {
            await ReconcileAsync(problems, cancellation);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or SocketException)
        {
            _written = null;
            problems.Add(exception.Message);
        }

        _log.Set(problems);
    }

    /// <summary>For a node in another mode: removes what it had in this one, and takes its keys back.</summary>
    public async Task WithdrawAsync(CancellationToken cancellation)
    {
        while (await TryWithdrawAsync(cancellation) is { } problem)
        {
            _log.Set([problem]);
            await Task.Delay(StepPeriod, _options.Time, cancellation);
        }

        _log.Set([]);
    }

    /// <summary>Withdraws now, and again whenever a restore has brought the node's former keys back.</summary>
    public async Task StayOutAsync(CancellationToken cancellation)
    {
        await WithdrawAsync(cancellation);
        while (true)
        {
            await _signal.WaitAsync(_clock.Now + TimeSpan.FromHours(1), cancellation);
            if (OwnNode is { } own && ShowsKeys(own))
            {
                await WithdrawAsync(cancellation);
            }
        }
    }

    /// <exception cref="IOException">The kernel or the file system refused.</exception>
    public Task RemoveAsync() => WireGuardRemoval.RunAsync(_options.DataDirectory, _tools, _options.OnNode);

    private static bool ShowsKeys(Node node) =>
        node.Metadata.Annotations?.ContainsKey(WellKnown.WireGuardKeysAnnotation) == true;

    private async Task<string?> TryWithdrawAsync(CancellationToken cancellation)
    {
        try
        {
            // Without the other nodes there would be no new routes for those that go.
            await _options.Nodes.WaitForVersionAsync(0, cancellation);
            await RemoveAsync();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"WireGuard was not removed: {exception.Message}";
        }

        return OwnNode is { } own && ShowsKeys(own)
            ? await _publisher.TryPublishAsync(own, null, cancellation)
            : null;
    }

    private async Task ReconcileAsync(List<string> problems, CancellationToken cancellation)
    {
        if (OwnNode is not { } own)
        {
            return;
        }

        await _publisher.FollowAsync(own, cancellation);
        problems.AddRange(_publisher.Problem is { } unpublished ? [unpublished] : []);
        if (_hasChanged || _written is null || _clock.Now - _written.Value.At >= RepairPeriod)
        {
            (_hasChanged, _written) = (false, null);
            if (Plan() is not { } next)
            {
                return;
            }

            await _writer.WriteMachineAsync(next, cancellation);
            _written = (next, _clock.Now);
        }

        MeshPlan plan = _written.Value.Plan;
        problems.AddRange(plan.Problems);
        DateTimeOffset now = _clock.Now;
        await _writer.StepAsync(plan, _publisher.Keys!, now, cancellation);
        _misleading = [.. _writer.Paths.FindMisleading(plan, now)];
        Save(ReportOf(plan, now), problems);
    }

    private MeshPlan? Plan()
    {
        List<MachineAddress> machine = [];
        _options.OnNode(() =>
        {
            using var kernel = new KernelNetwork();
            machine = new RouteWriter(kernel, []).ReadMachine();
        });
        MeshPlan? plan =
            MeshPlan.Of(_options.NodeName, _options.Nodes.Lister.List(), machine, _options.IsOurs(), _options.Mtu);
        _names.KeepOnly(plan?.Peers.Select(static peer => peer.PublicName).OfType<string>() ?? []);
        return plan?.WithNames(_names.Find);
    }

    private PeerReport ReportOf(MeshPlan plan, DateTimeOffset now)
    {
        MeshPaths paths = _writer.Paths;
        Dictionary<IPAddress, string> names = plan.Peers.ToDictionary(peer => peer.LinkAddress, peer => peer.Name);
        // A relay that has left the mesh passes nothing on, although its last packets are recent.
        Dictionary<string, string> relayed = (
            from peer in plan.Peers
            where paths.IsRelayed(peer, now)
            let relay = paths.Relayed.EndpointOf(peer.Name)?.Address ?? IPAddress.Any
            where names.ContainsKey(relay)
            select (peer.Name, names[relay])).ToDictionary();
        string[] silent =
        [
            .. from peer in plan.Peers
               where !paths.IsDirect(peer, now) && !relayed.ContainsKey(peer.Name)
                   && !paths.Direct.IsNew(peer.Keys!.Direct, now)
               select peer.Name,
        ];
        return new PeerReport(
            plan.Peers.Count(peer => paths.IsDirect(peer, now)),
            relayed.Count,
            silent.Length,
            relayed.Take(PeerReport.NamesMax).ToDictionary(),
            [.. silent.Take(PeerReport.NamesMax)]);
    }

    /// <summary>A full disk must not make the next step write the machine again.</summary>
    private void Save(PeerReport report, List<string> problems)
    {
        try
        {
            report.Save(_options.DataDirectory);
        }
        catch (IOException exception)
        {
            problems.Add($"the state of the WireGuard peers was not saved: {exception.Message}");
        }
    }
}
