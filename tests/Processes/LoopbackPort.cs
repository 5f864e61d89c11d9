using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Keelson.Processes;

/// <summary>
/// Ports for flags that need one before the server listens. Nothing may take such a port before that, or while its
/// server restarts: so it lies outside the range of outgoing connections, and is reserved among all test processes.
/// </summary>
public static class LoopbackPort
{
    // Linux gives ports from 32768 to outgoing connections.
    private const int First = 10_000;
    private const int Count = 22_000;

    /// <summary>
    /// Unix sockets with abstract names: each name has one owner, and is released when this process exits.
    /// </summary>
    private static readonly ConcurrentBag<Socket> Reservations = [];

    /// <summary>Chooses again while the port is in use or reserved.</summary>
    public static int FindFree()
    {
        for (int tries = 0; tries < Count; tries++)
        {
            int port = First + Random.Shared.Next(Count);
            if (TryReserve(port))
            {
                return port;
            }
        }

        throw new InvalidOperationException($"expected a free port among {Count} from {First}, found none");
    }

    /// <summary>False if a program listens there, or a test has reserved it.</summary>
    public static bool TryReserve(int port)
    {
        // Only Linux has abstract names. Elsewhere the UDP port with the same number stands in.
        EndPoint name = OperatingSystem.IsLinux()
            ? new UnixDomainSocketEndPoint($"\0keelson-test-port-{port}")
            : new IPEndPoint(IPAddress.Loopback, port);
        SocketType type = OperatingSystem.IsLinux() ? SocketType.Stream : SocketType.Dgram;
        var reservation = new Socket(name.AddressFamily, type, ProtocolType.Unspecified);
        try
        {
            reservation.Bind(name);
            // The probe does not listen: a child process being started briefly holds a copy, which would block the
            // port.
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
            Reservations.Add(reservation);
            return true;
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            reservation.Dispose();
            return false;
        }
    }
}
