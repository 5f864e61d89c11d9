using System.Net;
using Keelson.ApiServer.Transport.Tunnels;
using Keelson.Machines.Checks;
using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: a machine that gives no report gets one cause, which is the one with the best evidence.</summary>
internal sealed class SilenceDiagnosisTests
{
    private static readonly IPAddress Address = IPAddress.Parse("10.0.0.5");
    private static readonly CheckFacts Nothing = new([], []);
    private static readonly CheckFacts Refusal =
        Nothing with { Silent = [new("n1", new IPEndPoint(Address, 10250), PortBehaviour.Refuses)] };

    [Test]
    public void LastError_ReplacesTheRefusedPort() => Assert.That(
        Diagnose(Refusal, Silent(static node => node with { LastError = "no such flag" })),
        Is.EqualTo(["Keelson has exited on n1 with: no such flag"]));

    [Test]
    public void LastError_OfAMachineThatResponds_IsNoProblem()
    {
        MachineFacts facts = ClusterSample.Of("m1 n1");
        facts = facts with { Nodes = [.. facts.Nodes.Select(static node => node with { LastError = "over" })] };
        Assert.That(Diagnose(Nothing, facts), Is.Empty);
    }

    [Test]
    public void SharedAddress_ReplacesTheRefusedPort() => Assert.That(
        Diagnose(Refusal with { SharedAddresses = [new("n1", Address, ["a", "b"])] }, Silent(static node => node)),
        Is.EqualTo(["several devices answer for the address of n1, 10.0.0.5: a, b"]));

    [TestCase("stopped", "Keelson was stopped on n1")]
    [TestCase("expired", "the masters refuse n1, whose certificate has expired")]
    [TestCase(null, "n1 does not reach the masters")]
    public void HiddenNode_IsJudged_ByWhyItHasNoTunnel(string? lack, string text) => Assert.That(
        Diagnose(Nothing, Silent(static node => node with { HasWireGuard = true }, lack)).Single(),
        Does.StartWith(text));

    [TestCase(5, "n1 does not reach the masters")]
    [TestCase(500, "Keelson was stopped on n1")]
    public void HiddenNode_IsJudged_ByTheMasterThatHasHeardItLast(int lostSecondsAgo, string text)
    {
        MachineFacts facts = Silent(
            static node => node with { HasWireGuard = true },
            TunnelLack.Stopped,
            new("n1", TunnelLack.Lost, lostSecondsAgo));

        Assert.That(Diagnose(Nothing, facts).Single(), Does.StartWith(text));
    }

    [TestCase(true, 1)]
    [TestCase(false, 0)]
    public void PeerPort_IsBlamed_OnlyIfTheApiResponds(bool responds, int count)
    {
        MachineFacts facts = ClusterSample.Of("m1 m2") with
        {
            Store = new([new("m1"), new("m2", ClusterSample.Silence.Error) { Url = "https://10.0.0.2:2380" }]),
            Servers = [new("10.0.0.2:6443") { Error = responds ? null : ClusterSample.Silence.Error }],
        };
        Assert.That(
            Diagnose(Nothing, facts),
            Is.EqualTo(Enumerable.Repeat("the API port of m2 responds, but its peer port 2380 does not", count)));
    }

    private static string[] Diagnose(CheckFacts checks, MachineFacts facts) =>
        [.. SilenceDiagnosis.Of(checks, facts).Select(static finding => finding.Text)];

    /// <summary>n1 is silent.</summary>
    private static MachineFacts Silent(Func<NodeFacts, NodeFacts> change, string? lack = null, TunnelLack? other = null)
    {
        TunnelLack[] lacks = lack is null ? [] : [new("n1", lack, AgeSeconds: 60)];
        MachineFacts facts = ClusterSample.Of("m1 m2 n1", report => report.Name switch
        {
            "n1" => ClusterSample.Silence,
            "m1" => new(report with { TunnelLacks = lacks }, null),
            _ => new(report with { TunnelLacks = other is null ? [] : [other] }, null),
        });
        return facts with { Nodes = [.. facts.Nodes.Take(2), change(facts.Nodes[2] with { Address = $"{Address}" })] };
    }
}
