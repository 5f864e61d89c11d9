using System.Net;
using System.Net.Sockets;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network;
using Keelson.Network.Balancers;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.NodeAgent.Network.Proxy;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.NodeAgent.Network.Balancers;

/// <summary>
/// Answers ARP and NDP on the node's links for the addresses that <see cref="AnnouncementPlan"/> assigns to it.
/// </summary>
internal sealed class BalancerAnnouncer
{
    private const int MacDigits = 12;

    /// <summary>How often the machine's links and addresses are checked.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan AnnounceInterval = TimeSpan.FromSeconds(1);

    private readonly NodeNetworkOptions _options;
    private readonly SteadyClock _clock;
    private readonly WakeSignal _signal;
    private readonly SharedInformer<EndpointSlice> _slices;
    private readonly ServiceSlices _byService;
    private readonly Dictionary<(Link Link, IPFamily Family), LinkResponder> _responders = [];
    private SharedInformer<Node>? _nodes;
    private DateTimeOffset? _nextRepetition;
    private string? _failure;

    public BalancerAnnouncer(NodeNetworkOptions options)
    {
        _options = options;
        _clock = new SteadyClock(options.Time);
        _signal = new WakeSignal(options.Time, _clock);
        _slices = options.Informers.For<EndpointSlice>();
        _byService = new ServiceSlices(_slices);
        _slices.AddHandler(new ChangeHandler<EndpointSlice>(WakeIfLocal));
        options.Services.AddHandler(new ChangeHandler<Service>(WakeIfFromPool));
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        await ((IInformer)_options.Services).WaitForSyncAsync(cancellation);
        await ((IInformer)_slices).WaitForSyncAsync(cancellation);
        try
        {
            while (true)
            {
                Service[] services = [.. _options.Services.Lister.List().Where(IsFromPool)];
                await TrySyncAsync(services, cancellation);
                await AnnounceAsync();
                await _signal.WaitAsync(
                    _nextRepetition ?? (services.Length > 0 ? _clock.Now + Period : null), cancellation);
            }
        }
        finally
        {
            await CloseAsync(_responders.Keys);
        }
    }

    private static bool IsFromPool(Service service) => AnnouncementPlan.AddressesOf(service).Any();

    private static (Dictionary<int, Link> Links, LinkNetwork[] Networks) ReadMachine()
    {
        using var kernel = new KernelNetwork();
        Dictionary<int, Link> links = kernel.Links.List()
            .Where(static one => one is { IsUp: true, Mac.Length: MacDigits, Index: not LocalAddresses.Loopback })
            .ToDictionary(static one => one.Index);
        return (links,
        [
            .. kernel.Addresses.List().Where(one => links.ContainsKey(one.Link) && !one.Address.IsIPv6LinkLocal)
                .Select(static one => new LinkNetwork(one.Link, one.Address, one.PrefixLength)),
        ]);
    }

    private void WakeIfFromPool(Service? service)
    {
        if (service is not null && IsFromPool(service))
        {
            _signal.Set();
        }
    }

    private void WakeIfLocal(EndpointSlice slice)
    {
        Service? service = _options.Services.Lister.Find(slice.Metadata.Namespace, ServiceSlices.KeyOf(slice).Name);
        WakeIfFromPool(service?.Spec.ExternalTrafficPolicy == "Local" ? service : null);
    }

    private async Task TrySyncAsync(Service[] services, CancellationToken cancellation)
    {
        try
        {
            (Dictionary<int, Link> links, LinkNetwork[] machine) = services.Length > 0 ? ReadMachine() : ([], []);
            HashSet<Announcement> wanted = await PlanAsync(services, machine, cancellation);
            await SyncAsync(
                wanted.ToLookup(one => (links[one.Link], one.Address.Family), static one => one.Address));
            _failure = null;
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            if (Interlocked.Exchange(ref _failure, exception.Message) != exception.Message)
            {
                _options.Logger.AddressesNotAnswered(exception.Message);
            }
        }
    }

    private async Task<HashSet<Announcement>> PlanAsync(
        Service[] services, LinkNetwork[] machine, CancellationToken cancellation)
    {
        if (!Array.Exists(services, one => AnnouncementPlan.Reachable(one, machine).Any()))
        {
            return [];
        }

        // Without the pod network, nothing has needed to watch the other nodes until now.
        if (_nodes is null)
        {
            _nodes = _options.Informers.For<Node>();
            _nodes.AddHandler(new FieldHandler<Node>(AnnouncementPlan.FieldsOf, _ => _signal.Set()));
            _options.Informers.Start();
            await ((IInformer)_nodes).WaitForSyncAsync(cancellation);
        }

        return AnnouncementPlan.Of(_options.NodeName, machine, _nodes.Lister.List(), services.Select(
            one => (one, _byService.Of(ObjectKey.Of(one)).AsEnumerable())));
    }

    private async Task SyncAsync(ILookup<(Link Link, IPFamily Family), IPAddress> wanted)
    {
        await CloseAsync(_responders.Keys.Where(key => !wanted.Contains(key) || _responders[key].HasFailed));
        foreach (IGrouping<(Link Link, IPFamily Family), IPAddress> addresses in wanted)
        {
            if (!_responders.TryGetValue(addresses.Key, out LinkResponder? responder))
            {
                responder = new LinkResponder(addresses.Key.Link, addresses.Key.Family, _options.Logger);
                _responders.Add(addresses.Key, responder);
            }

            responder.Set([.. addresses]);
        }
    }

    private async Task AnnounceAsync()
    {
        bool repeats = !(_clock.Now < _nextRepetition);
        bool hasMore = false;
        foreach (LinkResponder responder in _responders.Values)
        {
            hasMore |= await responder.AnnounceAsync(repeats);
        }

        _nextRepetition = !hasMore ? null : repeats ? _clock.Now + AnnounceInterval : _nextRepetition;
    }

    private async Task CloseAsync(IEnumerable<(Link, IPFamily)> keys)
    {
        foreach ((Link, IPFamily) key in keys.ToArray())
        {
            await _responders[key].DisposeAsync();
            _responders.Remove(key);
        }
    }
}
