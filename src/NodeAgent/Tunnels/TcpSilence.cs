using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Keelson.NodeAgent.Tunnels;

/// <summary>
/// Tells within seconds that a connection's path is gone, as when a NAT has forgotten it. The kernels probe and answer,
/// so a thousand idle nodes never wake their master's process.
/// </summary>
internal static class TcpSilence
{
    private const int ProbeAfterSeconds = 2;

    /// <summary>One follows each second, so the kernel bears an outage of a minute.</summary>
    private const int Probes = 60;

    /// <summary>A stream that fills a slow uplink queues this much ahead of the others' next frames.</summary>
    private const int UnsentBytesMax = 32 << 10;

    // Linux, include/uapi/linux/tcp.h: two options, and three fields of struct tcp_info.
    private const int InfoOption = 11;
    private const int UnsentOption = 25;
    private const int LastDataOffset = 52;
    private const int LastAckOffset = 56;
    private const int RoundTripOffset = 68;

    /// <summary>The kernel's timer is up to a quarter of a second late.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(ProbeAfterSeconds + 0.75);

    public static void Prepare(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, ProbeAfterSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        if (OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, UnsentOption, BitConverter.GetBytes(UnsentBytesMax));
        }
    }

    /// <summary>How much longer the peer may be silent; negative if it is overdue. Null if that is not known.</summary>
    public static TimeSpan? FindTimeLeft(Socket socket)
    {
        Span<byte> info = stackalloc byte[RoundTripOffset + sizeof(uint)];
        try
        {
            if (!OperatingSystem.IsLinux()
                || socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, InfoOption, info) < info.Length)
            {
                return null;
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection has just ended, which its reader reports.
            return null;
        }

        uint silence = Math.Min(
            MemoryMarshal.Read<uint>(info[LastDataOffset..]), MemoryMarshal.Read<uint>(info[LastAckOffset..]));
        var roundTrip = TimeSpan.FromMicroseconds(MemoryMarshal.Read<uint>(info[RoundTripOffset..]));
        return SilenceMax + (2 * roundTrip) - TimeSpan.FromMilliseconds(silence);
    }
}
