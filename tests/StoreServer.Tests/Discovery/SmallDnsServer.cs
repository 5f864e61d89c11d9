using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Keelson.StoreServer.Tests.Discovery;

/// <summary>Answers SRV and PTR questions on a loopback port (RFC 1035, RFC 2782), for a single name.</summary>
internal sealed class SmallDnsServer : IDisposable
{
    private const int HeaderBytes = 12;
    private const ushort Srv = 33;

    private readonly UdpClient _socket = new(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly string _name;
    private readonly (string Host, int Port)[] _targets;

    public SmallDnsServer(string name, params (string Host, int Port)[] targets)
    {
        _name = name;
        _targets = targets;
        _ = RespondAsync();
    }

    public IPEndPoint EndPoint => (IPEndPoint)_socket.Client.LocalEndPoint!;

    public void Dispose() => _socket.Dispose();

    private async Task RespondAsync()
    {
        try
        {
            while (true)
            {
                UdpReceiveResult question = await _socket.ReceiveAsync();
                await _socket.SendAsync(Respond(question.Buffer), question.RemoteEndPoint);
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    private byte[] Respond(byte[] question)
    {
        int end = HeaderBytes;
        var labels = new List<string>();
        for (; question[end] != 0; end += question[end] + 1)
        {
            labels.Add(Encoding.ASCII.GetString(question, end + 1, question[end]));
        }

        bool isKnown = string.Join('.', labels) == _name;
        var response = new List<byte>(question[..(end + 5)]);
        response[2] = 0x84;
        response[3] = (byte)(isKnown ? 0 : 3);
        response[7] = (byte)(isKnown ? _targets.Length : 0);
        // The question may have announced further records.
        response[9] = response[11] = 0;
        foreach ((string host, int port) in isKnown ? _targets : [])
        {
            byte[] target = [.. host.Split('.').SelectMany(Label), 0];
            byte type = question[end + 2];
            byte[] data = type == Srv ? [0, 0, 0, 0, .. Number((ushort)port), .. target] : target;
            response.AddRange([0xC0, HeaderBytes, .. Number(type), .. Number(1), 0, 0, 0, 1]);
            response.AddRange([.. Number((ushort)data.Length), .. data]);
        }

        return [.. response];
    }

    private static byte[] Label(string text) => [(byte)text.Length, .. Encoding.ASCII.GetBytes(text)];

    private static byte[] Number(ushort value)
    {
        var bytes = new byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(bytes, value);
        return bytes;
    }
}
