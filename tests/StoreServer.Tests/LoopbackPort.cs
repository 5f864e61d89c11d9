using System.Net;
using System.Net.Sockets;

namespace Keelson.StoreServer.Tests;

/// <summary>For flags that need a port before anybody listens.</summary>
internal static class LoopbackPort
{
    // Below the ports that Linux gives to outgoing connections, which would take one before its server listens.
    private const int First = 10_000;
    private const int Count = 20_000;

    /// <summary>Suites that run beside each other begin at different ports.</summary>
    private static int _last = Random.Shared.Next(Count);

    public static int FindFree()
    {
        while (true)
        {
            int port = First + (Interlocked.Increment(ref _last) % Count);
            using var listener = new TcpListener(IPAddress.Loopback, port);
            try
            {
                listener.Start();
                return port;
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // The next one may be free.
            }
        }
    }
}
