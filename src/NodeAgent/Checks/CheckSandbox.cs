using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Base.Net;
using Keelson.Base.Tasks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Checks;

/// <summary>
/// A sandbox that gets its network as a pod does. It has no container: the agent opens sockets in its network
/// namespace, so a check needs no image but the built-in one.
/// </summary>
internal sealed class CheckSandbox(AgentContext agent) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private OpenFile? _network;
    private Task _echoing = Task.CompletedTask;

    public CheckResult Start { get; private set; } = CheckResult.Of(CheckKinds.Sandbox, "", error: null);

    /// <summary>Why sockets are in the machine's network instead; null if they are in the sandbox's.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>Where other nodes' checks connect; empty if there is an <see cref="Obstacle"/>.</summary>
    public IReadOnlyList<IPEndPoint> Echoes { get; private set; } = [];

    /// <param name="plugin">The type of the node's network plugin.</param>
    public async Task StartAsync(string plugin, CancellationToken cancellation)
    {
        // Calico and Cilium connect only the sandboxes of pods that the API has.
        bool isOwn = plugin == WellKnown.OwnNetworkPlugin;
        Obstacle = isOwn ? null : $"its network plugin is {(plugin.Length > 0 ? plugin : "not Keelson's")}";
        try
        {
            if (isOwn && agent.FindNetworkObstacle() is { } wrongPlugin)
            {
                throw new RuntimeException(wrongPlugin);
            }

            string id = await TrialSandbox.StartAsync(agent.Runtime, usesHostNetwork: !isOwn, cancellation);
            if (isOwn)
            {
                await EnterAsync(id, cancellation);
            }
        }
        catch (Exception exception) when (exception is RuntimeException or OperationCanceledException)
        {
            Start = CheckResult.Of(CheckKinds.Sandbox, "", exception.Message);
        }
    }

    /// <summary>A socket stays in the network namespace of the thread that has made it.</summary>
    public Socket Open(Func<Socket> create)
    {
        Socket? socket = null;
        _network?.Inside(_ => socket = create());
        return socket ?? create();
    }

    /// <exception cref="RuntimeException">The sandbox was not removed.</exception>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        // It ends by that cancellation.
        await _echoing.IgnoreFailure();
        _network?.Dispose();
        _stop.Dispose();
        await TrialSandbox.RemoveAsync(agent.Runtime, CancellationToken.None);
    }

    private async Task EnterAsync(string id, CancellationToken cancellation)
    {
        IReadOnlyList<string> addresses = (await agent.Runtime.PodSandboxStatusAsync(id, cancellation))?.Addresses
            ?? throw new RuntimeException("the sandbox vanished right after its start");
        await agent.IsolatePod(TrialSandbox.AsPod(agent.NodeName), addresses, cancellation);
        try
        {
            _network = new OpenFile(await agent.Runtime.FindNetworkNamespaceAsync(id, cancellation)
                ?? throw new IOException("the container runtime does not name its network namespace"));
            Socket listener = Open(static () => Listeners.Open(new IPEndPoint(IPAddress.Any, 0)));
            int port = ((IPEndPoint)listener.LocalEndPoint!).Port;
            Echoes = [.. addresses.Select(address => new IPEndPoint(IPText.Parse(address), port))];
            _echoing = PodCalls.EchoAsync(listener, _stop.Token);
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            _network?.Dispose();
            (_network, Obstacle) = (null, $"the agent cannot enter a sandbox: {exception.Message}");
        }
    }
}
