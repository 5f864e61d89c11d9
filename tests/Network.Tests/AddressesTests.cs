using Keelson.Base.Codec;

namespace Keelson.Network.Tests;

/// <summary>Goal: an address means to a node what it means to the API.</summary>
public sealed class AddressesTests
{
    [TestCase("010.0.09.0077", "10.0.9.77")]
    [TestCase("::ffff:010.0.0.08", "10.0.0.8")]
    [TestCase("FD00::010.0.0.1", "fd00::a00:1")]
    [TestCase("fe80::1%1", "fe80::1")]
    [TestCase("1234", "")]
    [TestCase("0x7f.0.0.1", "")]
    [TestCase("1.2.3.4.5", "")]
    [TestCase("1.2.3.4\nflush ruleset", "")]
    public void Address_IsDecimal(string text, string expected) =>
        Assert.That($"{Addresses.Parse(text)}", Is.EqualTo(expected));

    [TestCase("192.168.077.0/24", "192.168.77.0/24")]
    [TestCase(" 172.18.09.5/024", "172.18.9.0/24")]
    [TestCase("::ffff:10.1.0.0/112", "10.1.0.0/16")]
    [TestCase("fe80::%1/64", "fe80::/64")]
    [TestCase("10.0.0.0/33", "")]
    [TestCase("10/8", "")]
    public void Network_IsDecimal(string text, string expected) =>
        Assert.That(string.Concat(Addresses.ParseNetworks([text])), Is.EqualTo(expected));

    [TestCase("010.0.0.1:053", "10.0.0.1:53")]
    [TestCase("[::1]:53", "[::1]:53")]
    [TestCase("::1:53", "[::0.1.0.83]:0")]
    [TestCase("10.0.0.1:65536", "")]
    public void EndPoint_IsDecimal(string text, string expected) =>
        Assert.That(IPText.TryParseEndPoint(text, out IPEndPoint? found) ? $"{found}" : "", Is.EqualTo(expected));
}
