using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>A UDP and a TCP socket at one address and port.</summary>
internal sealed class ListenSockets : IDisposable
{
    private const int SocketLevel = 1;
    private const int ReuseAddress = 2;
    private const int BufferBytes = 1 << 20;
    private const int SendTimeoutMilliseconds = 10;
    private const int FreePortTries = 10;

    private ListenSockets(IPEndPoint endpoint)
    {
        // TCP comes first: it fails if another server has this address, whereas UDP would steal its datagrams.
        Tcp = Listeners.Open(endpoint);
        Endpoint = (IPEndPoint)Listeners.NameOf(Tcp, endpoint);
        Udp = new Socket(endpoint.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
    }

    public Socket Udp { get; }

    public Socket Tcp { get; }

    public IPEndPoint Endpoint { get; }

    /// <exception cref="SocketException">The address is not the machine's, is taken, or needs more rights.</exception>
    public static ListenSockets Open(IPEndPoint endpoint)
    {
        for (int tries = 1; ; tries++)
        {
            var sockets = new ListenSockets(endpoint);
            try
            {
                sockets.Bind(endpoint);
                return sockets;
            }
            catch (SocketException)
            {
                sockets.Dispose();

                // A port that is free for TCP may be taken for UDP.
                if (endpoint.Port != 0 || tries == FreePortTries)
                {
                    throw;
                }
            }
        }
    }

    public void Dispose()
    {
        Udp.Dispose();
        Tcp.Dispose();
    }

    private void Bind(IPEndPoint endpoint)
    {
        if (OperatingSystem.IsLinux() && endpoint.Port != 0)
        {
            // SO_REUSEADDR, in case a local resolver has this UDP port on all addresses. .NET's own option would add
            // SO_REUSEPORT.
            Udp.SetRawSocketOption(SocketLevel, ReuseAddress, BitConverter.GetBytes(1));
        }

        Udp.ReceiveBufferSize = BufferBytes;
        Udp.SendBufferSize = BufferBytes;
        Udp.SendTimeout = SendTimeoutMilliseconds;
        Udp.Bind(Endpoint);
    }
}
