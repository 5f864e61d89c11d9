using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Keelson.Cli.Tests.Network;

/// <summary>A pod's network, in which TCP and UDP are answered with the pod's name and the client's address.</summary>
internal sealed class PacketPod : IDisposable
{
    public const int Port = 8080;

    private readonly Socket _stream;
    private readonly Socket _datagrams;

    public PacketPod(string name, string node, NetworkNamespace network, string[] addresses)
    {
        (Name, NodeName, Network, Addresses) = (name, node, network, addresses);
        _stream = Bind(SocketType.Stream);
        _datagrams = Bind(SocketType.Dgram);
        _stream.Listen();
        _ = ServeAsync(RespondToStreamAsync);
        _ = ServeAsync(RespondToDatagramAsync);
    }

    public string Name { get; }

    public string NodeName { get; }

    public NetworkNamespace Network { get; }

    /// <summary>IPv4, then IPv6.</summary>
    public IReadOnlyList<string> Addresses { get; }

    public void Dispose()
    {
        _stream.Dispose();
        _datagrams.Dispose();
        Network.Dispose();
    }

    private static async Task ServeAsync(Func<Task> response)
    {
        while (true)
        {
            try
            {
                await response();
            }
            catch (SocketException)
            {
                // That client is gone.
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private Socket Bind(SocketType type)
    {
        Socket socket = Network.Run(() => new Socket(type, ProtocolType.Unspecified));
        socket.Bind(new IPEndPoint(IPAddress.IPv6Any, Port));
        return socket;
    }

    private async Task RespondToStreamAsync()
    {
        using Socket client = await _stream.AcceptAsync();
        await client.SendAsync(RespondTo(client.RemoteEndPoint!));
    }

    private async Task RespondToDatagramAsync()
    {
        EndPoint client = (await _datagrams.ReceiveFromAsync(new byte[16], _datagrams.LocalEndPoint!)).RemoteEndPoint;
        await _datagrams.SendToAsync(RespondTo(client), client);
    }

    private byte[] RespondTo(EndPoint client)
    {
        IPAddress address = ((IPEndPoint)client).Address;
        return Encoding.UTF8.GetBytes($"{Name} {(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address)}");
    }
}
