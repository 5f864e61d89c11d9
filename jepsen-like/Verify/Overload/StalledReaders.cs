using System.Net;
using Keelson.Bench.Load.Transport;

namespace Keelson.Chaos.Overload;

/// <summary>
/// Clients that request everything and never read the response. They reconnect when they are disconnected.
/// </summary>
internal sealed class StalledReaders(IReadOnlyList<IPEndPoint> members, int count) : IStreamHandler, IDisposable
{
    private const int CallsAtOnce = 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly GrpcConnection?[] _connections = new GrpcConnection?[count];

    /// <summary>How often a member closed one of their connections.</summary>
    public int Disconnects { get; private set; }

    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            for (int index = 0; index < _connections.Length; index++)
            {
                SendRequests(index);
            }

            await Task.Delay(Interval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose() => Array.ForEach(_connections, static connection => connection?.Dispose());

    public void OnMessage(GrpcConnection connection, int tag, ReadOnlySpan<byte> message)
    {
        // Nothing is received.
    }

    public void OnEnd(GrpcConnection connection, int tag, StreamEnd end)
    {
        // Nothing is received.
    }

    private void SendRequests(int index)
    {
        try
        {
            GrpcConnection connection = _connections[index] ??= new(members[index % members.Count], this);
            Span<byte> message = stackalloc byte[64];
            for (int call = 0; call < CallsAtOnce && connection.CanSend; call++)
            {
                connection.Open(RpcMethod.Range, call, message[..FloodReads.WriteRequest(message)]);
            }

            connection.Flush();
        }
        catch (IOException)
        {
            Disconnects++;
            _connections[index]?.Dispose();
            _connections[index] = null;
        }
    }
}
