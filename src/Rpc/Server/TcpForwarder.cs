using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;
using Keelson.Base.Tasks;

namespace Keelson.Rpc.Server;

/// <summary>Accepts connections, and copies bytes between each and a connection that its owner opens.</summary>
internal sealed class TcpForwarder : IAsyncDisposable
{
    private const int BufferBytes = 16 << 10;

    /// <summary>The memory that a connection needs: two buffers, and as much for its sockets and the heap.</summary>
    private const int ConnectionBytes = 4 * BufferBytes;

    private readonly Socket _listener;
    private readonly int _connectionsMax;
    private readonly SemaphoreSlim _slots;
    private readonly Func<Socket, CancellationToken, Task<Socket?>> _connect;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;

    /// <param name="connectionsMax">Lowered to what fits the memory. Further clients wait in the kernel.</param>
    /// <param name="connect">Given a client, connects to its server; null closes the client.</param>
    /// <exception cref="SocketException">The address is in use.</exception>
    public TcpForwarder(
        IPEndPoint listen,
        int connectionsMax,
        Func<Socket, CancellationToken, Task<Socket?>> connect,
        TimeProvider time,
        Action<string>? acceptFailed = null)
    {
        long fitting = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / ConnectionBytes;
        connectionsMax = (int)Math.Min(connectionsMax, fitting);
        (_connectionsMax, _slots, _connect) = (connectionsMax, new SemaphoreSlim(connectionsMax), connect);
        _listener = Listeners.Open(listen);
        EndPoint = (IPEndPoint)Listeners.NameOf(_listener, listen);
        _accepting = AcceptAsync(time, acceptFailed);
    }

    public IPEndPoint EndPoint { get; }

    /// <summary>Closes all connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        // The accept loop ends by the cancellation.
        await _accepting.IgnoreFailure();
        _listener.Dispose();
        for (int slot = 0; slot < _connectionsMax; slot++)
        {
            await _slots.WaitAsync();
        }

        _slots.Dispose();
        _stop.Dispose();
    }

    /// <summary>A half-close is passed on and the other direction continues; an error ends both.</summary>
    private static async Task CopyAsync(Socket from, Socket to, CancellationTokenSource broken)
    {
        var buffer = new byte[BufferBytes];
        try
        {
            to.NoDelay = true;
            to.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            await using var output = new NetworkStream(to);
            for (int length; (length = await from.ReceiveAsync(buffer, broken.Token)) > 0;)
            {
                await output.WriteAsync(buffer.AsMemory(0, length), broken.Token);
            }

            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
        {
            await broken.CancelAsync();
        }
    }

    private async Task AcceptAsync(TimeProvider time, Action<string>? failed)
    {
        while (true)
        {
            await _slots.WaitAsync(_stop.Token);
            try
            {
                _ = ForwardAsync(await _listener.AcceptAsync(_stop.Token));
            }
            catch (Exception exception) when (exception is SocketException or OperationCanceledException)
            {
                _slots.Release();
                _stop.Token.ThrowIfCancellationRequested();
                // Without file descriptors accept fails at once, again and again.
                failed?.Invoke(exception.Message);
                await Task.Delay(RetryDelays.AfterFailedAccept, time, _stop.Token);
            }
        }
    }

    private async Task ForwardAsync(Socket client)
    {
        try
        {
            using Socket? server = await _connect(client, _stop.Token);
            if (server is not null)
            {
                using var broken = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
                await Task.WhenAll(CopyAsync(client, server, broken), CopyAsync(server, client, broken));
            }
        }
        finally
        {
            client.Dispose();
            _slots.Release();
        }
    }
}
