using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;

namespace Keelson.Base.Tests.Net;

/// <summary>Goal: a wildcard takes both IP families, unless somebody else has one of them.</summary>
internal sealed class ListenersTests
{
    [SetUp]
    public void RequireIPv6() => Assume.That(HostAddresses.SourceFor(IPAddress.IPv6Loopback), Is.Not.Null);

    [Test]
    public async Task Wildcard_TakesBothFamilies(
        [Values("0.0.0.0", "::")] string wildcard, [Values("127.0.0.1", "::1")] string host)
    {
        var asked = new IPEndPoint(IPAddress.Parse(wildcard), 0);
        using Socket listening = Listeners.Open(asked);
        var name = (IPEndPoint)Listeners.NameOf(listening, asked);

        using Socket client = await TcpDialer.ConnectAsync(new DnsEndPoint(host, name.Port), default);
        using Socket accepted = await listening.AcceptAsync();

        Assert.That(name.Address, Is.EqualTo(asked.Address));
        Assert.That(accepted.RemoteEndPoint.Unmapped(), Is.EqualTo(client.LocalEndPoint));
    }

    [TestCase("0.0.0.0", "::")]
    [TestCase("0.0.0.0", "::1")]
    [TestCase("::", "127.0.0.1")]
    public void Wildcard_LeavesTheOtherFamilyToASibling(string wildcard, string other)
    {
        int port = FindFreePort();
        IPEndPoint[] both = [new(IPAddress.Parse(wildcard), port), new(IPAddress.Parse(other), port)];

        using Socket first = Listeners.Open(both[0], both);
        using Socket second = Listeners.Open(both[1], both);

        Assert.That(new[] { first.LocalEndPoint, second.LocalEndPoint }, Is.EqualTo(both));
    }

    [Test]
    public void Wildcard_WhosePortIsTaken_GivesUpOnlyTheOtherFamily()
    {
        var any = new IPEndPoint(IPAddress.Any, FindFreePort());
        using Socket stranger = Listeners.Open(new IPEndPoint(IPAddress.IPv6Loopback, any.Port));
        Assert.Throws<SocketException>(() => Listeners.Open(new IPEndPoint(IPAddress.IPv6Any, any.Port)));

        using Socket listening = Listeners.Open(any);

        Assert.That(listening.LocalEndPoint, Is.EqualTo(any));
        Assert.Throws<SocketException>(() => Listeners.Open(any));
    }

    private static int FindFreePort()
    {
        using Socket probe = Listeners.Open(new IPEndPoint(IPAddress.Any, 0));
        return ((IPEndPoint)probe.LocalEndPoint!).Port;
    }
}
