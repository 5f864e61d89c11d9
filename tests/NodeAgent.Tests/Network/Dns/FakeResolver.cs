using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Keelson.Network.Dns;
using Keelson.NodeAgent.Network.Dns;

namespace Keelson.NodeAgent.Tests.Network.Dns;

/// <summary>A resolver on the loopback interface that sends what a test says, for each query.</summary>
internal sealed class FakeResolver : IAsyncDisposable
{
    private readonly ListenSockets _sockets = ListenSockets.Open(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly CancellationTokenSource _stop = new();
    private readonly Func<DnsMessage, DnsMessage[]> _respond;
    private readonly Task _running;

    public FakeResolver(Func<DnsMessage, DnsMessage[]> respond)
    {
        _respond = respond;
        _running = Task.WhenAll(ServeUdpAsync(), ServeTcpAsync());
    }

    public IPEndPoint Endpoint => _sockets.Endpoint;

    /// <summary>The queries over UDP.</summary>
    public ConcurrentQueue<(ushort Id, int Port)> Queries { get; } = new();

    /// <summary>A response with addresses from 192.0.2.x.</summary>
    public static DnsMessage Found(DnsMessage query, int first, int count = 1)
    {
        IEnumerable<ResourceRecord> records = Enumerable.Range(first, count).Select(number =>
            ResourceRecord.Address(query.Question!.Name, IPAddress.Parse($"192.0.2.{number}")) with { Ttl = 300 });
        return Responses.To(query, new DnsMessage { Answers = [.. records] }, rotation: 0);
    }

    public static DnsMessage Failed(DnsMessage query, ResponseCode code) =>
        Responses.To(query, new DnsMessage { Code = code }, rotation: 0);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(_running);
        _sockets.Dispose();
        _stop.Dispose();
    }

    private async Task ServeUdpAsync()
    {
        byte[] buffer = new byte[Responses.DatagramBytesMax];
        while (true)
        {
            SocketReceiveFromResult from = await _sockets.Udp.ReceiveFromAsync(buffer, Endpoint, _stop.Token);
            DnsMessage query = DnsReader.Read(buffer.AsSpan(0, from.ReceivedBytes))!;
            Queries.Enqueue((query.Id, ((IPEndPoint)from.RemoteEndPoint).Port));
            foreach (DnsMessage response in _respond(query))
            {
                int length = DnsWriter.Write(response, buffer.AsSpan(0, Responses.BytesMaxOf(query)));
                await _sockets.Udp.SendToAsync(buffer.AsMemory(0, length), from.RemoteEndPoint, _stop.Token);
            }
        }
    }

    private async Task ServeTcpAsync()
    {
        while (true)
        {
            using Socket socket = await _sockets.Tcp.AcceptAsync(_stop.Token);
            await using var stream = new NetworkStream(socket);
            byte[]? query = await StreamFrames.ReadAsync(stream, DnsMessage.BytesMax, _stop.Token);
            await stream.WriteAsync(StreamFrames.Of(_respond(DnsReader.Read(query)!)[0]), _stop.Token);
        }
    }
}
