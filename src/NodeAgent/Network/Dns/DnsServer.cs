using System.Net;
using Keelson.Network.Dns;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>The cluster's DNS on one node: its own names from the informers, all others by the resolvers.</summary>
internal sealed class DnsServer : IAsyncDisposable
{
    public const int Port = 53;

    private readonly CancellationTokenSource _stop = new();
    private readonly List<ListenSockets> _sockets;
    private readonly Forwarder _forwarder;
    private readonly Task[] _datagrams;
    private readonly Task[] _streams;

    private DnsServer(DnsServerOptions options, DnsPlan plan, List<ListenSockets> sockets)
    {
        (_sockets, Counters) = (sockets, options.Counters);
        Endpoints = [.. sockets.Select(static sockets => sockets.Endpoint)];
        _forwarder = new Forwarder(options with { Listen = Endpoints }, Counters, _stop.Token);
        var responder = new Responder(plan, _forwarder, Counters, options.Logger);
        var streams = new StreamListener(responder, Counters, options);
        _streams = [.. sockets.Select(sockets => streams.RunAsync(sockets.Tcp, _stop.Token))];
        _datagrams =
            [.. sockets.Select(
                sockets => new DatagramListener(sockets.Udp, responder, Counters).RunAsync(_stop.Token))];
    }

    /// <summary>Where the server listens, with the ports that it got.</summary>
    public IReadOnlyList<IPEndPoint> Endpoints { get; }

    public DnsCounters Counters { get; }

    public Resolvers Resolvers => _forwarder.Resolvers;

    /// <summary>Answers from now on; for the cluster's names with a failure until the informers have synced.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">An address cannot be bound; then none is.</exception>
    /// <exception cref="ArgumentException">The cluster's domain is no name.</exception>
    public static DnsServer Start(DnsServerOptions options)
    {
        var plan = new DnsPlan(
            new CachedServices(options.Services, options.Slices) { LocalPods = options.LocalPods },
            options.ClusterDomain,
            [.. options.Listen.Select(static endpoint => endpoint.Address).Distinct()]);
        List<ListenSockets> sockets = [];
        try
        {
            foreach (IPEndPoint endpoint in options.Listen)
            {
                sockets.Add(ListenSockets.Open(endpoint));
            }

            return new DnsServer(options, plan, sockets);
        }
        catch
        {
            sockets.ForEach(static sockets => sockets.Dispose());
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        await _stop.CancelAsync();
        // Other nodes get the queries from the moment that the socket is closed.
        _sockets.ForEach(static sockets => sockets.Udp.Dispose());
        await Task.WhenAll(_streams);
        _sockets.ForEach(static sockets => sockets.Dispose());
        await Task.WhenAll(_datagrams);
        await _forwarder.WaitForEndAsync();
        _stop.Dispose();
    }
}
