using System.Net;
using System.Net.Sockets;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Tests.Tunnels;

/// <summary>Goal: every master reaches a node that reaches one of them, whatever the node's address.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class TunnelTests
{
    [Test]
    public async Task Nodes_WithOneAddress_AreToldApart_ByEveryMasterThatComes()
    {
        await using TunnelCluster cluster = await TunnelCluster.StartAsync(masters: 2);
        await using HiddenNode one = await HiddenNode.StartAsync(cluster, "one", cluster.AddressOf(1));
        await using HiddenNode two = await HiddenNode.StartAsync(cluster, "two", cluster.AddressOf(2));
        await cluster.StartMasterAsync(3);
        await Task.WhenAll(one.UntilTunnelsAsync(3), two.UntilTunnelsAsync(3));
        await cluster.StopMasterAsync(2);
        await one.UntilTunnelsAsync(2);
        await cluster.StartMasterAsync(2);
        await Task.WhenAll(one.UntilTunnelsAsync(3), two.UntilTunnelsAsync(3));

        for (int master = 1; master <= 3; master++)
        {
            await cluster.UntilReachedAsync(master, "one");
            await cluster.UntilReachedAsync(master, "two");
        }

        Assert.That(one.Detour.Addresses, Is.Empty);
    }

    [Test]
    public async Task Node_ThatStops_IsKnownAsStopped_UntilItReturns()
    {
        await using TunnelCluster cluster = await TunnelCluster.StartAsync(masters: 1);
        await using (HiddenNode node = await HiddenNode.StartAsync(cluster, "one", cluster.AddressOf(1)))
        {
            await node.UntilTunnelsAsync(1);
        }

        await TestWait.UntilAsync(() => cluster.ListLacks(1) is [("one", "stopped", _)], "its leave");
        await using HiddenNode again = await HiddenNode.StartAsync(cluster, "one", cluster.AddressOf(1));
        await cluster.UntilReachedAsync(1, "one");
        Assert.That(cluster.ListLacks(1), Is.Empty);
    }

    [Test]
    public async Task Node_ThatReachesOneMaster_IsReachedThroughIt()
    {
        await using TunnelCluster cluster = await TunnelCluster.StartAsync(masters: 3);
        await using HiddenNode node = await HiddenNode.StartAsync(cluster, "one", cluster.AddressOf(1), follows: false);
        await node.UntilTunnelsAsync(1);

        await cluster.UntilReachedAsync(3, "one");
        Assert.That(node.Masters, Is.EqualTo([cluster.AddressOf(1)]));
    }

    [Test]
    public async Task Node_BehindALoadBalancer_MeetsAllMasters_AndSendsItsPodsThere()
    {
        await using TunnelCluster cluster = await TunnelCluster.StartAsync(masters: 0);
        await cluster.StartMasterAsync(1, listen: cluster.AddressOf(11));
        await cluster.StartMasterAsync(2, listen: cluster.AddressOf(12));
        int turn = 0;
        await using TcpForwarder balancer =
            Forward(() => cluster.AddressOf(11 + (Interlocked.Increment(ref turn) % 2)));
        await using HiddenNode node = await HiddenNode.StartAsync(cluster, "one", balancer.EndPoint);
        await node.UntilTunnelsAsync(2);

        await cluster.UntilReachedAsync(2, "one");
        await TestWait.UntilAsync(() => node.Detour.Addresses.SequenceEqual([balancer.EndPoint]), "the detour");

        await cluster.StopMasterAsync(2);
        await cluster.StartMasterAsync(2);
        await cluster.StopMasterAsync(1);
        await TestWait.UntilAsync(() => !node.Detour.Addresses.Contains(balancer.EndPoint), "the balancer is spared");
        await cluster.StartMasterAsync(1);
        await TestWait.UntilAsync(() => node.Detour.Addresses.Count == 0, "the detour's end");
    }

    [Test]
    public async Task Node_ThatReachesOneMasterAtItsOwnAddress_SendsItsPodsOnlyThere()
    {
        await using TunnelCluster cluster = await TunnelCluster.StartAsync(masters: 1);
        await cluster.StartMasterAsync(2, listen: cluster.AddressOf(12));
        await using HiddenNode node = await HiddenNode.StartAsync(cluster, "one", cluster.AddressOf(1));

        await TestWait.UntilAsync(() => node.Detour.Addresses.Count > 0, "it has missed the second master");
        Assert.That(node.Detour.Addresses, Is.EqualTo([cluster.AddressOf(1)]));
    }

    [Test]
    public async Task Node_WhoseBalancerHidesADeadMaster_FindsAnother()
    {
        await using TunnelCluster cluster = await TunnelCluster.StartAsync(masters: 0);
        await cluster.StartMasterAsync(1, listen: cluster.AddressOf(11));
        await cluster.StartMasterAsync(2, listen: cluster.AddressOf(12));
        using var link = new FreezingLink(cluster.AddressOf(11));
        await using HiddenNode node = await HiddenNode.StartAsync(cluster, "one", link.EndPoint);
        await cluster.UntilReachedAsync(1, "one");
        await TestWait.UntilAsync(() => node.Detour.Addresses.Count > 0, "it knows both masters");

        link.FreezeAndTurnTo(cluster.AddressOf(12));

        await TestWait.UntilAsync(() => node.Masters.SequenceEqual([cluster.AddressOf(2)]), "it has left the first");
        await cluster.UntilReachedAsync(2, "one");
    }

    [Test]
    public async Task Tunnel_ThatIsReplaced_TakesItsPooledConnectionsWithIt()
    {
        await using TunnelCluster cluster = await TunnelCluster.StartAsync(masters: 0);
        await cluster.StartMasterAsync(1, listen: cluster.AddressOf(11));
        await cluster.StartMasterAsync(2, listen: cluster.AddressOf(12));
        using var link = new FreezingLink(cluster.AddressOf(11));
        await using HiddenNode node = await HiddenNode.StartAsync(cluster, "one", link.EndPoint);
        await cluster.UntilReachedAsync(1, "one");

        link.FreezeAndTurnTo(cluster.AddressOf(11));

        // The first request waits on the connection that the pool has kept.
        Assert.That(await cluster.AskAsync(1, "one"), Does.Contain("tunnel has ended").Or.EqualTo("one"));
        Assert.That(await cluster.AskAsync(1, "one"), Is.EqualTo("one"));
    }

    private static TcpForwarder Forward(Func<IPEndPoint> choose) => new(
        new IPEndPoint(IPAddress.Loopback, 0),
        connectionsMax: 16,
        async (_, stop) =>
        {
            var server = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await server.ConnectAsync(choose(), stop).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (server.Connected)
            {
                return server;
            }

            server.Dispose();
            return null;
        },
        TimeProvider.System);
}
