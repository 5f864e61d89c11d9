using System.Net.Sockets;
using Keelson.Base;
using Keelson.Base.Tasks;

namespace Keelson.Store.Host.Local;

/// <summary>
/// Admits the tool to a running program. It has no thread, and nothing that a connection does or omits reaches the
/// program: a failure ends only that connection.
/// </summary>
internal sealed class LocalListener : IDisposable
{
    public const int ConnectionsMax = 8;

    private readonly ILocalStore _store;
    private readonly LocalFolder _folder;
    private readonly ILocalEndpoint _endpoint;
    private readonly CancellationTokenSource _closed = new();
    private int _connections;

    /// <param name="directory">The caller has its lock.</param>
    /// <exception cref="IOException">The directory cannot have the endpoint.</exception>
    public LocalListener(string directory, ILocalStore store)
    {
        _store = store;
        _folder = new LocalFolder(directory);
        try
        {
            _endpoint = _folder.Listen();
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or SocketException)
        {
            throw new IOException(
                $"expected to listen in {Path.Combine(directory, LocalFolder.Name)} for "
                + $"{nameof(StoreOptions.LocalAccess)}, found: {cause.Message.TrimEnd('.')}. Remove what is there, use "
                + "a local disk, or turn the option off",
                cause);
        }

        // The connections must not inherit the context of whoever opens the store.
        ThreadPool.UnsafeQueueUserWorkItem(closed => _ = AcceptAllAsync(closed), _closed.Token, preferLocal: false);
    }

    /// <summary>Does not wait for the connections, which end by themselves.</summary>
    public void Dispose()
    {
        _closed.Cancel();
        _closed.Dispose();
        _endpoint.Dispose();
        try
        {
            _folder.Remove();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The store must close all the same. Its next opening removes the folder.
        }
    }

    private async Task AcceptAllAsync(CancellationToken closed)
    {
        while (!closed.IsCancellationRequested)
        {
            try
            {
                _ = ServeAsync(await _endpoint.AcceptAsync(closed), closed);
            }
            catch (Exception)
            {
                // The store was closed, the client has left, or the process has no descriptors for now.
                await Task.Delay(RetryDelays.AfterFailedAccept, closed).IgnoreCancellation();
            }
        }
    }

    private async Task ServeAsync(Stream stream, CancellationToken closed)
    {
        using var channel = new LocalChannel(stream);
        try
        {
            if (Interlocked.Increment(ref _connections) > ConnectionsMax)
            {
                string text = $"the program serves {ConnectionsMax} commands already: end one of them";
                await channel.RefuseAsync(StoreError.TooManyRequests, text, closed);
                return;
            }

            // A client that always has its next request ready must not keep others from being accepted.
            await Task.Yield();
            await new LocalSession(channel, _store).RunAsync(closed);
        }
        catch (Exception)
        {
            // The tool reports a connection that ends, and the program has nothing to do about it.
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
        }
    }
}
