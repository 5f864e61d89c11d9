namespace Keelson.Objects.Tests;

/// <summary>Goal: each address has the one form of RFC 5952, section 4.</summary>
internal sealed class NetworkAddressTests
{
    [TestCase("010.0.00.1", "10.0.0.1")]
    [TestCase("::ffff:192.0.2.255", "192.0.2.255")]
    [TestCase("2001:0DB8:0:0:1:0:0:1", "2001:db8::1:0:0:1")]
    [TestCase("1:0:0:2:0:0:0:3", "1:0:0:2::3")]
    [TestCase("1::2:3:4:5:6:7", "1:0:2:3:4:5:6:7")]
    [TestCase("1:0:0:0:0:0:0:0", "1::")]
    [TestCase("0::0", "::")]
    [TestCase("01.example", "01.example")]
    public void Canonicalize_GivesTheShortestForm(string text, string expected) =>
        Assert.That(NetworkAddress.Canonicalize(text), Is.EqualTo(expected));

    [Test]
    public void Canonicalize_PlainVersion4_ReturnsTheSameString()
    {
        const string Address = "10.0.100.0";
        Assert.That(NetworkAddress.Canonicalize(Address), Is.SameAs(Address));
    }
}
