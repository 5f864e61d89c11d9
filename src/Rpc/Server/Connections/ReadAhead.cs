using System.IO.Pipelines;
using Keelson.Rpc.Reservations;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Reads ahead on an HTTP/1.1 connection while a request is handled. Otherwise a client that disconnects from a long
/// watch would not be noticed.
/// </summary>
internal sealed class ReadAhead : IAsyncDisposable
{
    /// <summary>How much is read ahead. Thousands of connections may hold that much at a time.</summary>
    private const int AheadBytes = CountedInput.StepBytes / 2;

    private static readonly PipeOptions Options =
        new(pauseWriterThreshold: AheadBytes, resumeWriterThreshold: AheadBytes / 2);

    private readonly Pipe _input = new(Options);
    private readonly CountedInput _counted;
    private readonly CancellationTokenSource _disconnected = new();
    private readonly Task _reading;

    /// <param name="first">What was read of the stream already.</param>
    public ReadAhead(Stream stream, ReadOnlyMemory<byte> first, RequestShare share)
    {
        _counted = new CountedInput(_input.Reader, share);
        _reading = ReadAsync(stream, first);
    }

    public PipeReader Input => _counted;

    /// <summary>Cancelled when the client has disconnected.</summary>
    public CancellationToken Disconnected => _disconnected.Token;

    public async ValueTask DisposeAsync()
    {
        await _disconnected.CancelAsync();
        await _reading;
        _disconnected.Dispose();
    }

    /// <summary>An empty read waits for data, so that an idle connection, such as a tunnel, holds no buffer.</summary>
    private async Task CopyAsync(Stream stream, PipeWriter input, CancellationToken cancellation)
    {
        while (true)
        {
            _ = await stream.ReadAsync(Memory<byte>.Empty, cancellation);
            int count = await stream.ReadAsync(input.GetMemory(), cancellation);
            input.Advance(count);
            bool fits = _counted.TryAdd(count);
            if (count == 0 || (await input.FlushAsync(cancellation)).IsCompleted)
            {
                return;
            }

            // A body is refused by its reader. Headers that do not fit wait here, until their time is up.
            for (; !fits; fits = _counted.TryAdd(0))
            {
                await Task.Delay(RetryDelays.UntilReady, cancellation);
            }
        }
    }

    private async Task ReadAsync(Stream stream, ReadOnlyMemory<byte> first)
    {
        try
        {
            _counted.TryAdd(first.Length);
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
