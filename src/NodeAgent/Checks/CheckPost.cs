using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;
using Keelson.Base.Tasks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Checks;

/// <summary>
/// A place in the pod network from which a check calls, and at which other nodes' checks get an echo. It needs neither
/// the container runtime nor a process, so it costs too little to matter on an idle node.
/// </summary>
internal sealed class CheckPost : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _echoes = [];
    private VisitorLink? _link;

    /// <summary>Why sockets are in the machine's network instead; null if they are in the pod network.</summary>
    public CheckResult? Obstacle { get; private set; }

    /// <summary>Empty if there is an <see cref="Obstacle"/>.</summary>
    public IReadOnlyList<IPEndPoint> Echoes { get; private set; } = [];

    public async Task OpenAsync(AgentContext agent, NodeNetwork? network)
    {
        if (network?.ReadOwnPlugin() is not { } settings)
        {
            // Calico and Cilium connect only pods that the API has.
            string plugin = network?.FindPlugins()?.Used is { Length: > 0 } type ? type : "not Keelson's";
            Obstacle = CheckResult.Skip(CheckKinds.Connection, $"its network plugin is {plugin}");
            return;
        }

        try
        {
            _link = new VisitorLink(settings);
            Socket listener = Open(static () => Listeners.Open(new IPEndPoint(IPAddress.Any, Echo.Port)));
            _echoes.Add(Echo.ServeStreamsAsync(listener, _stop.Token));
            Echoes = [.. _link.Addresses.Select(static address => new IPEndPoint(address, Echo.Port))];
            _echoes.AddRange(Echoes.Select(ServeDatagramsAsync));
        }
        catch (Exception exception)
            when (exception is CniException or IOException or SocketException or UnauthorizedAccessException)
        {
            Obstacle = CheckResult.Of(CheckKinds.Link, "", exception.Message);
            return;
        }

        // Until the policies' rules know the addresses, they may drop the packets. The calls then fail, and say so.
        string[] addresses = [.. _link.Addresses.Select(static address => $"{address}")];
        await agent.IsolatePod(TrialSandbox.AsPod(agent.NodeName), addresses, _stop.Token)
            .WaitAtMost(CheckPages.Patience / 3, agent.Time);
    }

    /// <summary>A socket stays in the network namespace of the thread that has made it.</summary>
    public Socket Open(Func<Socket> create)
    {
        Socket? socket = null;
        _link?.Network.Inside(_ => socket = create());
        return socket ?? create();
    }

    /// <exception cref="IOException">The link was not removed.</exception>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        // They end by that cancellation.
        await Task.WhenAll(_echoes).IgnoreFailure();
        _stop.Dispose();
        _link?.Dispose();
    }

    private Task ServeDatagramsAsync(IPEndPoint echo)
    {
        Socket socket = Open(() => new Socket(echo.AddressFamily, SocketType.Dgram, ProtocolType.Udp));
        socket.Bind(echo);
        return Echo.ServeDatagramsAsync(socket, _stop.Token);
    }
}
