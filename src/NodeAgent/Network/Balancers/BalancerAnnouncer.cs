using System.Net.Sockets;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network;
using Keelson.Network.Balancers;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.Objects.DiscoveryV1;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Network.Balancers;

/// <summary>
/// Keeps a responder on each link for the addresses that <see cref="AnnouncementPlan"/> lets this node hold.
/// </summary>
internal sealed class BalancerAnnouncer
{
    private const int MacDigits = 12;

    /// <summary>How often the machine's links and addresses are checked.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly NodeNetworkOptions _options;
    private readonly Task _rulesWritten;
    private readonly SteadyClock _clock;
    private readonly WakeSignal _signal;
    private readonly ServiceSlices _byService;
    private readonly Dictionary<(Link Link, IPFamily Family), LinkResponder> _responders = [];
    private SharedInformer<Node>? _nodes;
    private string? _failure;

    public BalancerAnnouncer(NodeNetworkOptions options, Task rulesWritten)
    {
        (_options, _rulesWritten) = (options, rulesWritten);
        _clock = new SteadyClock(options.Time);
        _signal = new WakeSignal(options.Time, _clock);
        SharedInformer<EndpointSlice> slices = options.Informers.For<EndpointSlice>();
        _byService = new ServiceSlices(slices);
        slices.AddHandler(new ChangeHandler<EndpointSlice>(WakeIfLocal));
        options.Services.AddHandler(new ChangeHandler<Service>(WakeIfFromPool));
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        // After a boot, the node would attract connections that it cannot forward yet.
        await _rulesWritten.WaitAsync(cancellation);
        try
        {
            while (true)
            {
                Service[] services = [.. _options.Services.Lister.List().Where(IsFromPool)];
                await TrySyncAsync(services, cancellation);
                await _signal.WaitAsync(services.Length > 0 ? _clock.Now + Period : null, cancellation);
            }
        }
        finally
        {
            await CloseAsync(_responders.Keys);
        }
    }

    /// <summary>The Ethernet links that are up, by their index, and their networks.</summary>
    public static (Dictionary<int, Link> Links, LinkNetwork[] Networks) ReadMachine()
    {
        using var kernel = new KernelNetwork();
        Dictionary<int, Link> links = kernel.Links.List()
            .Where(static link => link is { IsUp: true, Mac.Length: MacDigits, Index: not LocalAddresses.Loopback })
            .ToDictionary(static link => link.Index);
        return (links,
        [
            .. kernel.Addresses.List()
            .Where(address => links.ContainsKey(address.Link) && !address.Address.IsIPv6LinkLocal)
                .Select(static address => new LinkNetwork(address.Link, address.Address, address.PrefixLength)),
        ]);
    }

    private static bool IsFromPool(Service service) => AnnouncementPlan.AddressesOf(service).Any();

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
            await SyncAsync(await PlanAsync(services, machine, cancellation), links);
            _failure = null;
            _options.Logger.Recovered(nameof(BalancerLogMessages.AddressesNotAnnounced));
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            if (Interlocked.Exchange(ref _failure, exception.Message) != exception.Message)
            {
                _options.Logger.AddressesNotAnnounced(exception.Message);
            }
        }
    }

    private async Task<Dictionary<Announcement, Candidacy>> PlanAsync(
        Service[] services, LinkNetwork[] machine, CancellationToken cancellation)
    {
        if (!Array.Exists(services, service => AnnouncementPlan.Reachable(service, machine).Any()))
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
            service => (service, _byService.Of(ObjectKey.Of(service)).AsEnumerable())));
    }

    private async Task SyncAsync(Dictionary<Announcement, Candidacy> plan, Dictionary<int, Link> links)
    {
        var wanted = plan.ToLookup(
            pair => (Link: links[pair.Key.Link], pair.Key.Address.Family),
            static pair => (pair.Key.Address, pair.Value));
        await CloseAsync(_responders.Keys.Where(key => !wanted.Contains(key) || _responders[key].HasFailed));
        foreach (var addresses in wanted)
        {
            if (!_responders.TryGetValue(addresses.Key, out LinkResponder? responder))
            {
                responder = new LinkResponder(addresses.Key.Link, addresses.Key.Family, _options.Time, _options.Logger);
                _responders.Add(addresses.Key, responder);
            }

            responder.Set(addresses.ToDictionary(), [.. links.Values.Select(static link => link.Mac)]);
        }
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
