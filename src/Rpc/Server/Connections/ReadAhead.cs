using System.IO.Pipelines;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Reads ahead on an HTTP/1.1 connection while a request is handled. Otherwise a client that disconnects from a long
/// watch would not be noticed.
/// </summary>
internal sealed class ReadAhead : IAsyncDisposable
{
    private readonly Pipe _input = new();
    private readonly CancellationTokenSource _disconnected = new();
    private readonly Task _reading;

    /// <param name="first">What was read of the stream already.</param>
    public ReadAhead(Stream stream, ReadOnlyMemory<byte> first = default)
    {
        _reading = ReadAsync(stream, first);
    }

    public PipeReader Input => _input.Reader;

    /// <summary>Cancelled when the client has disconnected.</summary>
    public CancellationToken Disconnected => _disconnected.Token;

    public async ValueTask DisposeAsync()
    {
        await _disconnected.CancelAsync();
        await _reading;
        _disconnected.Dispose();
    }

    /// <summary>An empty read waits for data, so that an idle connection, such as a tunnel, holds no buffer.</summary>
    private static async Task CopyAsync(Stream stream, PipeWriter input, CancellationToken cancellation)
    {
        while (true)
        {
            _ = await stream.ReadAsync(Memory<byte>.Empty, cancellation);
            int count = await stream.ReadAsync(input.GetMemory(), cancellation);
            input.Advance(count);
            if (count == 0 || (await input.FlushAsync(cancellation)).IsCompleted)
            {
                return;
            }
        }
    }

    private async Task ReadAsync(Stream stream, ReadOnlyMemory<byte> first)
    {
        try
        {
            await _input.Writer.WriteAsync(first);
            await CopyAsync(stream, _input.Writer, _disconnected.Token);
        }
        catch (Exception exception)
            when (exception is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // The client disconnected, or the request has ended.
        }

        await _input.Writer.CompleteAsync();
        await _disconnected.CancelAsync();
    }
}
