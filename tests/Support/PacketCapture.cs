using System.Net.Sockets;
using System.Text;

namespace Keelson.Support;

/// <summary>All frames that pass any link of a network from now on, as far as 16 MB hold them (packet(7)).</summary>
public sealed class PacketCapture : IDisposable
{
    /// <summary>ETH_P_ALL, in the byte order of the network.</summary>
    private const ProtocolType All = (ProtocolType)0x0300;

    private readonly Socket _socket;

    public PacketCapture(NetworkNamespace network)
    {
        const int socketLevel = 1, forcedReceiveBuffer = 33;
        _socket = network.Run(static () => new Socket(AddressFamily.Packet, SocketType.Raw, All));
        _socket.SetRawSocketOption(socketLevel, forcedReceiveBuffer, BitConverter.GetBytes(16 << 20));
    }

    /// <summary>The frames since the last call, one character for each byte.</summary>
    public string Take()
    {
        var text = new StringBuilder();
        byte[] frame = new byte[1 << 17];
        while (_socket.Poll(0, SelectMode.SelectRead))
        {
            text.Append(Encoding.Latin1.GetString(frame, 0, _socket.Receive(frame)));
        }

        return text.ToString();
    }

    public void Dispose() => _socket.Dispose();
}
