using System.Net;
using System.Text;
using Keelson.ApiServer.Access;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Failover;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Simulated;
using Keelson.NodeAgent.Tunnels;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Tunnels;

/// <summary>A node's agent and tunnels. It announces an address at which it does not listen, as behind a NAT.</summary>
internal sealed class HiddenNode : IAsyncDisposable
{
    public const string Announced = "127.0.2.1";

    private readonly CancellationTokenSource _stop = new();
    private SharedInformers _informers = null!;
    private Task _loops = Task.CompletedTask;

    public NodeAgentHost Agent { get; private set; } = null!;

    public MasterTunnels Tunnels { get; private set; } = null!;

    public ApiDetour Detour { get; } = new([]);

    public IEnumerable<IPEndPoint> Masters => Tunnels.Working.Select(static tunnel => tunnel.Master).Distinct();

    /// <param name="server">The address in its kubeconfig.</param>
    /// <param name="follows">Whether it learns the masters' own addresses, and so reaches them.</param>
    /// <param name="validity">That of its certificate; null for a long one.</param>
    public static async Task<HiddenNode> StartAsync(
        TunnelCluster cluster, string name, IPEndPoint server, bool follows = true, TimeSpan? validity = null)
    {
        var node = new HiddenNode();
        string subject = $"CN=system:node:{name}, O=system:nodes";
        var access = new ClientOptions
        {
            Kubeconfig = cluster.WriteKubeconfig(name, server, cluster.Issue(subject, validity)),
        };
        ApiClient admin = cluster.Admin;
        node._informers = new SharedInformers(admin, TimeProvider.System, NullLogger.Instance);
        var pods = new NodePods(node._informers.For<Pod>());
        node._informers.Start();
        var certificates = NodeCertificates.Create(name, IPAddress.Loopback, cluster.NodeCA, TimeProvider.System);
        var runtime = new SimulatedRuntime(name, IPNetwork.Parse("127.0.3.0/24"), TimeProvider.System);
        node.Agent = await NodeAgentHost.StartAsync(new NodeAgentOptions
        {
            NodeName = name,
            Client = admin,
            Pods = pods,
            Runtime = runtime,
            Prober = runtime,
            Node = MachineDescription.Read([Announced]),
            Server = new NodeServerOptions(new IPEndPoint(IPAddress.Loopback, 0), certificates.Serve())
            {
                Identify = shown => certificates.Identify(shown) is var (user, groups) ? new(user, groups) : null,
                Fingerprint = certificates.Fingerprint,
                RespondAsMachine = (_, _) => Task.FromResult<byte[]?>(Encoding.UTF8.GetBytes(name)),
            },
            Logger = NullLogger.Instance,
        });
        node.Tunnels = new MasterTunnels(access, name, node.Agent.Connector) { Detour = node.Detour };
        node._loops = Task.WhenAll(
            node.Tunnels.RunAsync(node._stop.Token),
            follows ? new ServerFollower(access, admin).RunAsync(node._stop.Token) : Task.CompletedTask);
        return node;
    }

    public Task UntilTunnelsAsync(int count) => TestWait.UntilAsync(() => Masters.Count() == count, "its tunnels");

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loops.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Agent.DisposeAsync();
        await _informers.DisposeAsync();
        _stop.Dispose();
    }
}
