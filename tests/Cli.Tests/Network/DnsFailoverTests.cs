using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Cli.Tests.Network;

/// <summary>Goal: pods resolve names, as far as their policies allow, while any node's process runs.</summary>
[NonParallelizable]
[Category("Native")]
internal sealed class DnsFailoverTests
{
    private const string SamePort = "-b0.0.0.0#5353";

    [Test]
    public async Task Pod_OfAKilledNode_IsAnsweredByAnother()
    {
        PacketCluster.IgnoreIfImpossible();
        using var cluster = new PacketCluster();
        await cluster.WaitAsync();
        PacketNode[] nodes =
            [await cluster.AddNodeAsync(77), await cluster.AddNodeAsync(77), await cluster.AddNodeAsync(78)];
        foreach (Node node in (await cluster.Client.ListAsync<Node>("")).Items)
        {
            node.Status.Conditions = [new() { Type = "Ready", Status = "True" }];
            await cluster.Client.UpdateStatusAsync(node);
        }

        (PacketPod allowed, PacketPod denied) = (await nodes[0].AddPodAsync("a"), await nodes[0].AddPodAsync("b"));
        await cluster.Client.CreateAsync(Allow(allowed, "10.96.0.10/32"));
        await cluster.Client.CreateAsync(Allow(denied, "10.99.0.0/16"));
        Task UntilRulesAsync(PacketNode node, string pattern) => cluster.UntilAsync(
            () => Task.FromResult(node.Machine.Execute("nft", ["list ruleset"])), () => Does.Match(pattern));
        Task UntilResolvedAsync(NetworkNamespace client, string option) =>
            cluster.UntilAsync(() => Task.FromResult(Resolves(client, option)), static () => Is.True);
        await Task.WhenAll(nodes.Select(node => UntilRulesAsync(node, "mod 2 .* dnat to 10.244")));
        await UntilRulesAsync(nodes[0], "10.99.0.0/16");
        await UntilResolvedAsync(allowed.Network, SamePort);
        await UntilResolvedAsync(nodes[2].Machine, "");

        await nodes[0].Proxy.KillAsync();
        await nodes[1].Proxy.KillAsync();

        await UntilResolvedAsync(allowed.Network, SamePort);
        await UntilResolvedAsync(allowed.Network, "+tcp");
        await UntilResolvedAsync(nodes[0].Machine, "");
        Assert.That(Enumerable.Range(0, 10).All(_ => Resolves(allowed.Network, "+time=20")));
        Assert.That(Resolves(denied.Network, ""), Is.False);

        await nodes[2].Proxy.KillAsync();
        await nodes[0].RestartAsync();
        await UntilResolvedAsync(allowed.Network, SamePort);
    }

    private static bool Resolves(NetworkNamespace client, string option) => client.Execute(
        "sh", ["-c", $"dig +short +tries=1 +time=1 {option} @10.96.0.10 kubernetes.default.svc.cluster.local || true"])
        == "10.96.0.1\n";

    private static NetworkPolicy Allow(PacketPod pod, string network) => new()
    {
        Metadata = { Namespace = "default", Name = pod.Name },
        Spec =
        {
            PodSelector = { MatchLabels = new() { ["app"] = pod.Name } },
            Egress = [new() { To = [new() { IpBlock = new() { Cidr = network } }] }],
        },
    };
}
