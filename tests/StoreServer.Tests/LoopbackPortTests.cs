using System.Net;
using System.Net.Sockets;
using Keelson.Processes;

namespace Keelson.StoreServer.Tests;

public sealed class LoopbackPortTests
{
    [Test]
    public void Port_ThatWasChosen_IsNotGivenAgain_AndCanBeListenedOn()
    {
        int port = LoopbackPort.FindFree();
        Assert.That(LoopbackPort.TryReserve(port), Is.False);
        using var listener = new TcpListener(IPAddress.Loopback, port);
        Assert.That(listener.Start, Throws.Nothing);
    }

    [Test]
    public void Port_OfAnotherProgram_IsNotGiven()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        Assert.That(LoopbackPort.TryReserve(((IPEndPoint)other.LocalEndpoint).Port), Is.False);
    }
}
