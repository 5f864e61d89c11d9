using Keelson.Hosting.Flags;
using Keelson.Machines.Status;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: the status says when a second policy engine drops what its user means to allow.</summary>
[Category("Long")]
internal sealed class PolicyFactsTests : HostFixture
{
    [Test]
    public async Task OtherEngine_IsNamed_AndSoIsARuleForDnsThatSelectsNothing()
    {
        await using ControlPlaneHost plane = await StartAsync(Options);
        NetworkPolicyPeer byLabels = new()
        {
            NamespaceSelector = new(),
            PodSelector = new() { MatchLabels = new() { ["k8s-app"] = "kube-dns" } },
        };
        NetworkPolicyPeer byAddress = new() { IpBlock = new() { Cidr = "10.96.0.10/32" } };
        NetworkPolicyPeer allPods = new() { NamespaceSelector = new() };
        async Task<string> DiagnoseAsync(string plugin, string flags, params NetworkPolicyPeer[] peers)
        {
            var policy = new NetworkPolicy
            {
                Metadata = { Namespace = "shop" },
                Spec = { PolicyTypes = ["Egress"], Egress = [new() { To = [.. peers] }] },
            };
            PolicyFacts? facts = await PolicyFacts.ReadAsync(
                plane.Admin,
                FlagSet.Parse(flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)),
                [new NodeFacts("n1", "") { NetworkPlugin = plugin }],
                () => Task.FromResult<List<NetworkPolicy>>([policy]),
                CancellationToken.None);
            return string.Join('\n', facts?.Diagnose(ClusterSample.Of("m1")) ?? []);
        }

        const string Off = "--network-policy=false";
        Assert.That(await DiagnoseAsync("keelson", "", byLabels), Is.Empty);
        Assert.That(
            await DiagnoseAsync("keelson", "", new NetworkPolicyPeer { PodSelector = new() }),
            Does.StartWith("WARN").And.Contain("no egress rule in their namespace allows DNS"));
        Assert.That(await DiagnoseAsync("flannel", "", byLabels), Is.Empty);
        Assert.That(await DiagnoseAsync("calico", "", byAddress), Does.Contain(Off).And.Not.Contain("DNS"));
        Assert.That(await DiagnoseAsync("", Off, byLabels), Does.Contain("in shop").And.Contain("10.96.0.10/32"));
        Assert.That(await DiagnoseAsync("calico", Off, byLabels, byAddress), Is.Empty);
        Assert.That(await DiagnoseAsync("calico", Off, allPods), Is.Empty);
        Assert.That(await DiagnoseAsync("calico", $"{Off} --dns=false", byLabels), Is.Empty);
    }
}
