using System.Net.Sockets;
using Keelson.Network.Dns;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>
/// One client over TCP. It may send queries without waiting, and gets each response as soon as there is one (RFC 7766).
/// </summary>
internal sealed class StreamConnection(Socket socket, Responder responder, DnsServerOptions options) : IDisposable
{
    private readonly SemaphoreSlim _writing = new(1);
    private long _activeAt = options.Time.GetTimestamp();

    /// <summary>The timestamp of its last query, or of its beginning.</summary>
    public long ActiveAt => Interlocked.Read(ref _activeAt);

    /// <summary>Makes <see cref="RunAsync"/> end.</summary>
    public void Close() => socket.Dispose();

    public void Dispose()
    {
        Close();
        _writing.Dispose();
    }

    public async Task RunAsync()
    {
        List<Task> pending = [];
        try
        {
            socket.NoDelay = true;
            await using var stream = new NetworkStream(socket);
            while (await ReadAsync(stream) is { } query)
            {
                Interlocked.Exchange(ref _activeAt, options.Time.GetTimestamp());
                pending.Add(RespondAsync(query));
                pending.RemoveAll(static task => task.IsCompleted);
                if (pending.Count >= options.Limits.PipelinedMax)
                {
                    await Task.WhenAny(pending);
                }
            }
        }
        catch (Exception exception) when (IsEnd(exception))
        {
            // The client is gone, idle or too slow.
        }

        // A client that has half-closed the connection still reads responses.
        await Task.WhenAll(pending);
    }

    private static bool IsEnd(Exception exception) =>
        exception is IOException or SocketException or ObjectDisposedException or OperationCanceledException;

    private async Task<DnsMessage?> ReadAsync(NetworkStream stream)
    {
        using var timeout = new CancellationTokenSource(options.Limits.IdleTimeout, options.Time);
        byte[]? bytes = await StreamFrames.ReadAsync(stream, Responses.DatagramBytesMax, timeout.Token);
        return bytes is null ? null : responder.ReadQuery(bytes);
    }

    private async Task RespondAsync(DnsMessage query)
    {
        DnsMessage response = await responder.RespondAsync(query);
        await _writing.WaitAsync();
        try
        {
            using var timeout = new CancellationTokenSource(options.Limits.IdleTimeout, options.Time);
            for (ReadOnlyMemory<byte> rest = StreamFrames.Of(response); !rest.IsEmpty;)
            {
                rest = rest[await socket.SendAsync(rest, timeout.Token)..];
            }
        }
        catch (Exception exception) when (IsEnd(exception))
        {
            Close();
        }
        finally
        {
            _writing.Release();
        }
    }
}
