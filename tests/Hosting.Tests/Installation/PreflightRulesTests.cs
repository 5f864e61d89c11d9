using System.Net;
using Keelson.Machines.Installation;
using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Installation;

/// <summary>Goal: setup refuses a machine that cannot work, says what to do, and lets every other one pass.</summary>
internal sealed class PreflightRulesTests
{
    private const string Input = "table inet filter {\n\tchain input {\n\t\ttype filter hook input priority filter; ";

    [TestCase("5.10.0-28-amd64", FindingSeverity.Fault)]
    [TestCase("5.13.0", FindingSeverity.Ok)]
    [TestCase("6.1.21-v8+", FindingSeverity.Ok)]
    [TestCase("unknown", FindingSeverity.Ok)]
    public void Kernel_IsJudged_ByItsVersion(string release, FindingSeverity expected) =>
        Assert.That(PreflightRules.OfKernel(release).Severity, Is.EqualTo(expected));

    [Test]
    public void Cgroups_WithoutMemory_NameTheKernelParameter() => Assert.That(
        PreflightRules.OfCgroups(isUnified: true, ["cpuset", "cpu", "io", "pids"]).Advice,
        Does.Contain("cgroup_enable=memory"));

    [TestCase(true, "wireguard-go", FindingSeverity.Fault)]
    [TestCase(true, "wg", FindingSeverity.Ok)]
    [TestCase(false, "wg", FindingSeverity.Warning)]
    [TestCase(false, "wg wireguard-go", FindingSeverity.Ok)]
    public void WireGuard_NeedsItsTool_AndADevice(bool hasModule, string programs, FindingSeverity expected) =>
        Assert.That(PreflightRules.OfWireGuard(hasModule, programs.Split(' ').Contains).Severity, Is.EqualTo(expected));

    [Test]
    public void Ports_InUse_AreNamed() =>
        Assert.That(
            PreflightRules.OfPorts([6443, 2380, 10250], [22, 10250, 2380]).Text, Is.EqualTo("in use: 2380, 10250"));

    [TestCase("0.0.0.0/0", false, FindingSeverity.Ok)]
    [TestCase("0.0.0.0/1", false, FindingSeverity.Ok)]
    [TestCase("10.245.0.0/16", true, FindingSeverity.Ok)]
    [TestCase("fd00::/64", true, FindingSeverity.Ok)]
    [TestCase("10.0.0.0/8", false, FindingSeverity.Warning)]
    [TestCase("10.0.0.0/8", true, FindingSeverity.Fault)]
    [TestCase("10.244.3.0/24", false, FindingSeverity.Fault)]
    public void Route_IsJudged_ByItsOverlap(string route, bool isLocal, FindingSeverity expected) => Assert.That(
        PreflightRules.OfRanges([IPNetwork.Parse("10.244.0.0/16")], [(IPNetwork.Parse(route), "eth0", isLocal)])
            .Severity,
        Is.EqualTo(expected));

    [TestCase("", "")]
    [TestCase($"{Input}policy accept;\n\t\tct state invalid drop\n\t}}\n}}\n", "")]
    [TestCase($"{Input}policy drop;\n\t\ttcp dport 6443 accept\n\t\tudp dport 8472 accept\n\t}}\n}}\n", "")]
    [TestCase(
        $"{Input}policy accept;\n\t\ttcp dport 22 accept\n\t\treject\n\t}}\n}}\n",
        "accept them from the other machines")]
    [TestCase(
        $"{Input}policy drop;\n\t}}\n\tchain ufw-user-input {{\n\t\tudp dport 8472 accept\n", "ufw allow 6443/tcp")]
    public void Firewall_ThatDeniesByDefault_GetsItsCommand(string ruleset, string advice) =>
        Assert.That(PreflightRules.OfFirewall(ruleset, [6443, 10250]).Advice, Is.EqualTo(advice));

    [TestCase(true, 0)]
    [TestCase(false, 1)]
    public void HostsFile_IsMentioned_OnlyIfItIsMissing(bool exists, int findings) =>
        Assert.That(PreflightRules.OfHostsFile(exists).Count(), Is.EqualTo(findings));
}
