using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// The reads of a <see cref="PolledStream"/> on Windows and macOS, with the same errors as on Linux.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A source without a timer holds nothing to release.")]
internal sealed class PortableReader(Socket socket)
{
    private readonly CancellationTokenSource _aborted = new();

    /// <summary>Fails the waiting read and all later ones, even if the socket stays open.</summary>
    public void Abort() => _aborted.Cancel();

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        using CancellationTokenSource? either = cancellationToken.CanBeCanceled
            ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _aborted.Token)
            : null;
        try
        {
            int count = await socket.ReceiveAsync(buffer, SocketFlags.None, (either ?? _aborted).Token);
            // A read on a socket that is being closed looks as if the other side had closed it.
            _aborted.Token.ThrowIfCancellationRequested();
            return count;
        }
        catch (OperationCanceledException) when (!_aborted.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            throw new IOException(PolledStream.ClosedMessage, exception);
        }
        catch (SocketException exception)
        {
            throw new IOException($"the connection is lost: {exception.SocketErrorCode}", exception);
        }
    }
}
