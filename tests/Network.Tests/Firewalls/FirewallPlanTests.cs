using Keelson.Network.Firewalls;

namespace Keelson.Network.Tests.Firewalls;

/// <summary>Goal: our rules come right before a firewall's default denial, once, and nowhere else.</summary>
public sealed class FirewallPlanTests
{
    private const string Ours = "-i keel+ -m comment --comment keelson-managed-a -j ACCEPT";
    private const string Earlier = "-i keel+ -j ACCEPT";

    private static readonly FirewallOpening[] Openings = [new("forward", "a", "-i keel+", "match")];

    [TestCase("-P FORWARD ACCEPT;-A FORWARD -d 10.0.0.1/32 -j DROP", "")]
    [TestCase("-P FORWARD DROP;-A FORWARD -j DOCKER", $"-I FORWARD 2 {Ours}")]
    [TestCase("-A FORWARD -m state --state INVALID -j DROP;-A FORWARD -j REJECT", $"-I FORWARD 2 {Ours}")]
    [TestCase("-A FORWARD -j a;-A a -g b;-A b -m comment --comment \"the end\" -j DROP", $"-I FORWARD 1 {Ours}")]
    [TestCase("-A FORWARD -j a;-A a -s 10.0.0.0/8 -j RETURN;-A a -j DROP", "")]
    [TestCase($"-A FORWARD {Ours};-A FORWARD -j REJECT", "")]
    [TestCase($"-A FORWARD -j REJECT;-A FORWARD {Ours}", $"-D FORWARD {Ours};-I FORWARD 1 {Ours}")]
    [TestCase($"-P FORWARD DROP;-A FORWARD {Earlier}", $"-I FORWARD 2 {Ours};-D FORWARD {Earlier}")]
    [TestCase($"-A FORWARD {Ours}", $"-D FORWARD {Ours}")]
    public void Iptables_GetsTheDifference(string listing, string expected) => Assert.That(
        string.Join(';', IptablesFirewall.CommandsFor(listing.Replace(';', '\n'), Openings)), Is.EqualTo(expected));

    [TestCase("accept", "ct state invalid drop", "")]
    [TestCase("drop", "ct state invalid drop", "add rule inet wall f")]
    [TestCase("accept", "counter packets 0 bytes 0 log prefix \"a b\" reject", "insert rule inet wall f position 7")]
    [TestCase("drop", "match accept comment \"keelson-managed-a\"", "")]
    public void Nft_GetsTheDifference(string policy, string rule, string expected)
    {
        string listing = "table inet wall { # handle 1\n\tchain f { # handle 2\n"
            + $"\t\ttype filter hook forward priority filter; policy {policy};\n\t\t{rule} # handle 7\n\t}}\n}}\n";

        IEnumerable<string> commands = NftFirewall.FindAll(listing).Single().CommandsFor(listing, Openings);

        Assert.That(string.Concat(commands).Split(" match")[0], Is.EqualTo(expected));
    }
}
