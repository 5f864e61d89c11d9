using System.Net;
using System.Net.Sockets;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>
/// Gives each route to another node's pods the MTU of its path. The node then tells its own pods when a packet is too
/// large, so they need neither a restart nor a word from the routers on the way. It reads the routes from the kernel,
/// and so works alike for direct routes, VXLAN, and WireGuard with and without a relay.
/// </summary>
/// <param name="protocols">Those that mark the pod network's routes.</param>
internal sealed class PathMtus(PodNetworkOptions options, params byte[] protocols) : IDisposable
{
    /// <summary>Keeps the replies to one round within a socket's buffer.</summary>
    private const int PathsPerRound = 16;

    /// <summary>The routes of a large cluster are read less often, in steps of this many.</summary>
    private const int RoutesPerStep = 500;

    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(500);

    /// <summary>How often to look for new routes.</summary>
    private static readonly TimeSpan ListPeriod = TimeSpan.FromSeconds(5);

    private readonly SteadyClock _clock = new(options.Time);
    private readonly ProblemLog _log = new(options.Logger);
    private readonly Dictionary<IPFamily, EchoSocket> _sockets = [];
    private readonly VxlanPaths _vxlan = new(options);
    private Dictionary<Way, MtuSearch> _searches = [];
    private DateTimeOffset _listAt;

    public async Task RunAsync(CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                Step();
                await Task.Delay(_sockets.Count > 0 ? RoundTime : ListPeriod, options.Time, cancellation);
            }
        }
        finally
        {
            // The next process may run without a pod network.
            _vxlan.DeleteReport();
        }
    }

    /// <summary>Reads the replies to the last round, corrects the routes, and sends the next round.</summary>
    public void Step()
    {
        try
        {
            options.OnNode(() =>
            {
                DateTimeOffset now = _clock.Now;
                if (ReadReplies(now) || now >= _listAt)
                {
                    FollowRoutes(now);
                }

                SendProbes(now);
                _vxlan.Save(now);
            });
            _log.Set([
                .. from each in _searches
                   where each.Value.IsTooNarrow
                   select $"the path to {each.Key.Target} carries small pings, but none of {each.Key.Floor} bytes: "
                       + "raise its MTU, or set --pod-mtu if a firewall only drops large pings"]);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or SocketException)
        {
            Dispose();
            _log.Set([$"the MTU of the paths to other nodes is not known: {exception.Message}"]);
        }
    }

    public void Dispose()
    {
        _sockets.Values.ToList().ForEach(static socket => socket.Dispose());
        _sockets.Clear();
    }

    /// <returns>Whether an MTU has changed.</returns>
    private bool ReadReplies(DateTimeOffset now)
    {
        var replies = _sockets.Values.SelectMany(static socket => socket.Receive()).ToLookup(static each => each.From);
        foreach (IPAddress sender in replies.Select(static same => same.Key))
        {
            _vxlan.NoteReply(sender, now);
        }

        bool hasChanged = false;
        foreach ((Way way, MtuSearch search) in _searches)
        {
            int before = search.Mtu;
            foreach ((_, int size, bool isSmall) in replies[way.Target])
            {
                Action<int, DateTimeOffset> pass = isSmall ? search.PassSmall : search.Pass;
                pass(size, now);
            }

            hasChanged |= search.Mtu != before;
        }

        return hasChanged;
    }

    private void FollowRoutes(DateTimeOffset now)
    {
        using var kernel = new KernelNetwork();
        // A relayed peer has two routes, of which one is in use. A route to one address is for relaying itself.
        (Route Route, int? Mtu)[] routes =
        [
            .. kernel.Routes.ListWithMtus()
                .Where(each => protocols.Contains(each.Route.Protocol) && each.Route.Link != 0
                    && each.Route.Destination != PodRanges.Only(each.Route.Destination.BaseAddress))
                .OrderBy(static each => each.Route.Metric).DistinctBy(static each => each.Route.Destination),
        ];
        Dictionary<int, Link> links =
            routes.Length == 0 ? [] : kernel.Links.List().ToDictionary(static link => link.Index);
        Dictionary<Way, MtuSearch> searches = [];
        foreach ((Route route, int? found) in routes.Where(each => links.ContainsKey(each.Route.Link)))
        {
            Link link = links[route.Link];
            var way = new Way(
                route.Gateway ?? route.Destination.BaseAddress, link.Index, link.Mtu, Tunnel.FindFamily(link.Name));
            int mtu = options.Mtu is { } given ? Math.Max(given, way.Floor)
                : (searches[way] = _searches.GetValueOrDefault(way) ?? new(way.Floor, way.Ceiling, found)).Mtu;
            int? wanted = mtu < way.Ceiling ? mtu : null;
            if (wanted != found)
            {
                kernel.Routes.SetMtu(route, wanted);
                options.Logger.PathMtuSet($"{route.Destination}", mtu);
            }
        }

        (_searches, _listAt) = (searches, now + ((1 + (routes.Length / RoutesPerStep)) * ListPeriod));
        _vxlan.Follow([
            .. from each in searches
               where each.Key.Outer is not null
               select (each.Key.Target, each.Key.Outer!.Value, each.Value)]);
    }

    private void SendProbes(DateTimeOffset now)
    {
        // A reply that comes before the guard is in place does not prove that the guard lets it pass.
        bool isGuarded = options.WhenGuarded().IsCompleted;
        var due = _searches.Where(each => each.Value.DueAt <= now && (isGuarded || each.Key.Outer is null))
            .OrderBy(static each => each.Value.DueAt).Take(PathsPerRound).ToArray();
        if (due.Length == 0)
        {
            Dispose();
        }

        foreach ((Way way, MtuSearch search) in due)
        {
            if (search.TakeProbe(now) is not { } size)
            {
                continue;
            }

            SocketFor(way.Target).Send(way.Target, tag: size, size);
            SocketFor(way.Target).Send(way.Target, tag: size);
            if (_vxlan.FindDoubtful(way.Target) is { } node)
            {
                SocketFor(node).Send(node);
            }
        }
    }

    private EchoSocket SocketFor(IPAddress target) =>
        _sockets.GetValueOrDefault(target.Family) ?? (_sockets[target.Family] = new EchoSocket(target.Family));

    /// <param name="Target">The address of the other node that is reached this way.</param>
    /// <param name="Outer">The family of the VXLAN datagrams; null if the link is of another kind.</param>
    private sealed record Way(IPAddress Target, int Link, int LinkMtu, IPFamily? Outer)
    {
        public int Ceiling => Math.Min(LinkMtu, ushort.MaxValue);

        public int Floor =>
            Math.Min(Ceiling, Target.Family == IPFamily.IPv4 ? RoutePlan.IPv4MtuMin : RoutePlan.IPv6MtuMin);
    }
}
