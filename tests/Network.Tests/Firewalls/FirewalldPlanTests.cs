using Keelson.Network.Firewalls;

namespace Keelson.Network.Tests.Firewalls;

/// <summary>Goal: a firewalld that owns its table gets the missing bindings, and no call once it has them.</summary>
public sealed class FirewalldPlanTests
{
    private const string Closed = "table inet firewalld { # handle 3 progname firewalld\n\tflags owner,persist\n"
        + "\t\tiifname \"eth0\" jump filter_IN_policy_allow-host-ipv6\n\t\tiifname \"eth0\" jump filter_IN_work\n"
        + "\t\tip6 saddr fd00::/64 jump filter_IN_dmz # handle 7\n";

    private const string Opened = Closed + "\t\tip saddr 10.244.0.0/24 jump filter_IN_trusted\n"
        + "\t\tiifname \"keel*\" jump filter_IN_work\n\t\tiifname \"vxlan.keelson\" jump filter_IN_work\n"
        + "\t\tiifname \"vxlan6.keelson\" jump filter_IN_work\n";

    private static readonly IPNetwork[] Ranges = [IPNetwork.Parse("10.244.0.0/24"), IPNetwork.Parse("fd00::/64")];

    [TestCase(Closed, true)]
    [TestCase("table inet firewalld {\n\tflags persist\n", false)]
    [TestCase("table inet other {\n\tflags owner\n", false)]
    public void Plan_IsOnlyForTheOwnedTable(string listing, bool expected) =>
        Assert.That(FirewalldPlan.AppliesTo(listing), Is.EqualTo(expected));

    [TestCase("eth0", "--zone=work ")]
    [TestCase("unbound", "")]
    public void Open_BindsWhatHasNoZone(string uplink, string zone)
    {
        Assert.That(TextOf(new FirewalldPlan(Closed).Open(Ranges, () => uplink)), Is.EqualTo(Calls("add", zone)));
        Assert.That(new FirewalldPlan(Opened).Open(Ranges, () => uplink), Is.Empty);
    }

    [Test]
    public void Close_UndoesIt()
    {
        Assert.That(TextOf(new FirewalldPlan(Opened).Close(Ranges)), Is.EqualTo(Calls("remove", "--zone=work ")));
        Assert.That(new FirewalldPlan(Closed).Close(Ranges), Is.Empty);
    }

    [Test]
    public void WireGuardLinks_AreTrusted_UntilTheNodeLeaves()
    {
        Assert.That(
            TextOf(new FirewalldPlan(Opened) { HasWireGuard = true }.Open(Ranges, static () => "eth0")),
            Is.EqualTo("--zone=trusted --add-interface=wgkeel+"));
        Assert.That(
            TextOf(new FirewalldPlan(Closed + "\t\tiifname \"wgkeel*\" jump filter_IN_trusted\n").Close(Ranges)),
            Is.EqualTo("--zone=trusted --remove-interface=wgkeel+"));
    }

    [TestCase("", "work")]
    [TestCase("\t\toifname \"keel*\" accept\n", null)]
    public void Zone_WithoutForwarding_IsNamed(string rule, string? expected) =>
        Assert.That(new FirewalldPlan(Opened + rule).ClosedZone, Is.EqualTo(expected));

    private static string TextOf(IEnumerable<string[]> calls) =>
        string.Join(';', calls.Select(static call => string.Join(' ', call)));

    private static string Calls(string verb, string zone) =>
        $"--zone=trusted --{verb}-source=10.244.0.0/24;{zone}--{verb}-interface=keel+;"
        + $"{zone}--{verb}-interface=vxlan.keelson;{zone}--{verb}-interface=vxlan6.keelson";
}
