using Keelson.Network.Firewalls;

namespace Keelson.Network.Tests.Firewalls;

/// <summary>Goal: only rules of other programs that can stop a packet are shown as suspects.</summary>
public sealed class NftDropsTests
{
    [Test]
    public void OwnTables_AreLeftOut() => Assert.That(
        NftDrops.ListOthersTables("table ip keelson\ntable inet filter\ntable inet keelson-wireguard\n"),
        Is.EqualTo(["table inet filter"]));

    [TestCase("drop", true)]
    [TestCase("ip saddr 10.244.0.0/16 notrack", true)]
    [TestCase("iifname \"eth0\" tcp dport 80 reject with tcp reset", true)]
    [TestCase("type filter hook forward priority filter; policy drop;", false)]
    [TestCase("ip daddr 10.96.3.4 dnat to 10.244.0.9", true)]
    [TestCase("jump drop-list", false)]
    [TestCase("accept comment \"do not drop this\"", false)]
    public void Rule_IsListed_IfItsVerdictStopsPods(string rule, bool isListed) => Assert.That(
        NftDrops.ListRules($"table ip own {{\n\tchain drop {{\n\t\t{rule}\n\t}}\n}}\n"),
        Is.EqualTo(isListed ? (string[])[rule] : []));
}
