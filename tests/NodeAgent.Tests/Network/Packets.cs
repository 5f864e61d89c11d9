using System.Net;
using System.Net.Sockets;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Real traffic between network namespaces. What does not arrive is a <see cref="SocketException"/>.</summary>
internal static class Packets
{
    private const int TimeoutMilliseconds = 20_000;

    public static Socket Open(NetworkNamespace network, IPAddress like, SocketType type) => network.Run(() =>
        new Socket(like.AddressFamily, type, ProtocolType.Unspecified)
        {
            ReceiveTimeout = TimeoutMilliseconds,
            SendTimeout = TimeoutMilliseconds,
        });

    public static Socket Bind(NetworkNamespace network, IPAddress address, SocketType type)
    {
        Socket socket = Open(network, address, type);
        socket.Bind(new IPEndPoint(address, 0));
        return socket;
    }

    /// <summary>Sends many full segments there and back; returns the client's address as the server sees it.</summary>
    public static string Tcp(NetworkNamespace from, NetworkNamespace to, string address)
    {
        using Socket listener = Bind(to, IPAddress.Parse(address), SocketType.Stream);
        listener.Listen();
        using Socket client = Open(from, IPAddress.Parse(address), SocketType.Stream);
        client.Connect(listener.LocalEndPoint!);
        using Socket server = listener.Accept();
        server.ReceiveTimeout = TimeoutMilliseconds;
        foreach ((Socket sender, Socket receiver) in new[] { (client, server), (server, client) })
        {
            byte[] bytes = new byte[12_000];
            sender.Send(bytes);
            using var stream = new NetworkStream(receiver);
            stream.ReadExactly(bytes);
        }

        return ((IPEndPoint)server.RemoteEndPoint!).Address.ToString();
    }

    /// <summary>The same with a datagram that needs several packets.</summary>
    public static string Udp(NetworkNamespace from, NetworkNamespace to, string address)
    {
        using Socket server = Bind(to, IPAddress.Parse(address), SocketType.Dgram);
        using Socket client = Open(from, IPAddress.Parse(address), SocketType.Dgram);
        byte[] bytes = new byte[4000];
        EndPoint sender = server.LocalEndPoint!;
        client.SendTo(bytes, sender);
        server.SendTo(bytes.AsSpan(0, server.ReceiveFrom(bytes, ref sender)), sender);
        Assert.That(client.Receive(bytes), Is.EqualTo(bytes.Length));
        return ((IPEndPoint)sender).Address.ToString();
    }
}
