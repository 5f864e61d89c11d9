using System.Diagnostics;
using Grpc.Core;
using Keelson.Base;
using Keelson.Store;
using Keelson.Store.Host.Diagnostics;

namespace Keelson.Remote.Calls;

/// <summary>
/// Sends all calls to one server, and to the next once that fails. A call is repeated only if it cannot take effect
/// twice.
/// </summary>
internal sealed class RemoteServers(RemoteStoreOptions options) : IDisposable
{
    /// <summary>Further calls wait here, so that a program may start any number without overloading a server.</summary>
    private const int CallsMax = 1024;

    /// <summary>A token that is refused this often in a row is no longer taken for an expired one.</summary>
    private const int SignInsMax = 3;

    /// <summary>After this time a repeatable call goes to the next server, which gets twice as long.</summary>
    private static readonly TimeSpan FirstPatience = TimeSpan.FromSeconds(2);

    private static readonly ExponentialBackoff Pauses = new(RetryDelays.WithinRequest, RetryDelays.UntilOthersAct);

    private readonly RemoteServer[] _servers =
        [.. options.Endpoints.Select(each => new RemoteServer(options.AddressOf(each)!, options))];

    private readonly SemaphoreSlim _places = new(CallsMax);

    /// <summary>Programs begin at different servers, which spreads their load.</summary>
    private int _current = Random.Shared.Next(options.Endpoints.Count);

    private volatile bool _isDisposed;

    public RemoteServer Current => _servers[Volatile.Read(ref _current)];

    /// <exception cref="StoreException">The call was refused, or no server has responded in time.</exception>
    public ValueTask<byte[]> CallAsync(RemoteCall call, CancellationToken cancellation)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        cancellation.ThrowIfCancellationRequested();
        return StoreTraces.IsOn ? TraceAsync(call, cancellation) : SendAsync(call, cancellation);
    }

    /// <summary>Turns to the next server, unless another call has done so already.</summary>
    public void Leave(RemoteServer server, string reason)
    {
        server.NoteFailure(reason);
        int index = Array.IndexOf(_servers, server);
        Interlocked.CompareExchange(ref _current, (index + 1) % _servers.Length, index);
    }

    /// <summary>The library reports both a cancellation and a disposal as a failed call.</summary>
    public void ThrowIfEnded(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (_isDisposed)
        {
            throw new StoreException(StoreError.Stopped, new ObjectDisposedException("", "it was closed"));
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        Array.ForEach(_servers, static server => server.Dispose());
    }

    private ValueTask<byte[]> TraceAsync(RemoteCall call, CancellationToken cancellation) =>
        StoreTraces.RunAsync(call.Method.Name, location: null, () => SendAsync(call, cancellation));

    private async ValueTask<byte[]> SendAsync(RemoteCall call, CancellationToken cancellation)
    {
        // A renewal must not wait behind a flood of writes, or the program would lose its locks.
        bool takesPlace = call.Method != RemoteMethods.LeaseKeepAlive;
        if (takesPlace && !await _places.WaitAsync(options.Timeout, cancellation))
        {
            throw new StoreException(StoreError.TooManyRequests);
        }

        try
        {
            var attempts = new Attempts(options.Timeout, _servers.Length > 1 ? FirstPatience : options.Timeout);
            while (true)
            {
                RemoteServer server = Current;
                StoreTraces.NoteServer(server.Address);
                Metadata? headers = null;
                try
                {
                    // A server that has only just responded is not frozen, and a large read may need all the time.
                    bool mayTakeLong = server.Headers is null && call.Method != RemoteMethods.LeaseKeepAlive;
                    headers = server.Headers ?? await server.GreetAsync(attempts.NextDeadline, cancellation);
                    DateTime deadline =
                        call.IsRepeatable && !mayTakeLong ? attempts.NextDeadline : attempts.LastDeadline;
                    return await server.CallAsync(call, new CallOptions(headers, deadline, cancellation));
                }
                catch (RpcException exception)
                {
                    NoteCancellation(server, attempts, cancellation);
                    ThrowIfEnded(cancellation);
                    TimeSpan pause = PrepareRetry(call, server, headers, exception.Status, attempts);
                    await Task.Delay(pause, cancellation);
                }
                catch (ObjectDisposedException)
                {
                    ThrowIfEnded(cancellation);
                    throw;
                }
            }
        }
        finally
        {
            if (takesPlace)
            {
                _places.Release();
            }
        }
    }

    /// <summary>A program whose own timeouts are short must get away from a frozen server too.</summary>
    private void NoteCancellation(RemoteServer server, Attempts attempts, CancellationToken cancellation)
    {
        if (cancellation.IsCancellationRequested && attempts.Elapsed > RetryDelays.UntilOthersAct)
        {
            Leave(server, "no response before the call was cancelled");
        }
    }

    /// <param name="headers">Null if the call itself was not sent.</param>
    /// <returns>The pause before the next attempt.</returns>
    /// <exception cref="StoreException">There is no next attempt.</exception>
    private TimeSpan PrepareRetry(
        RemoteCall call, RemoteServer server, Metadata? headers, Status status, Attempts attempts)
    {
        if (options.User is not null && RemoteErrors.NeedsSignIn(status.Detail) && attempts.SignIns++ < SignInsMax)
        {
            server.Forget(headers);
            return TimeSpan.Zero;
        }

        if (!RemoteErrors.IsOutage(status))
        {
            throw RemoteErrors.ToException(status, server);
        }

        Leave(server, server.Describe(status));
        if (status.StatusCode == StatusCode.DeadlineExceeded)
        {
            attempts.Patience = TimeSpan.FromTicks(Math.Min(2 * attempts.Patience.Ticks, options.Timeout.Ticks));
        }

        (int rounds, int rest) = Math.DivRem(++attempts.Failures, _servers.Length);
        TimeSpan pause = rest == 0 ? Pauses.AfterFailures(rounds) : TimeSpan.Zero;
        bool isSafe = headers is null || call.IsRepeatable || RemoteErrors.WasNotExecuted(status);
        // An attempt without time would only hide the reason behind a timeout.
        bool hasTime = attempts.Elapsed + pause + RetryDelays.UntilReady < options.Timeout;
        return isSafe && hasTime ? pause : throw RemoteErrors.ToException(status, server);
    }

    private sealed class Attempts(TimeSpan timeout, TimeSpan patience)
    {
        private readonly long _began = Stopwatch.GetTimestamp();

        public int Failures { get; set; }

        public int SignIns { get; set; }

        public TimeSpan Patience { get; set; } = patience;

        public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_began);

        public DateTime LastDeadline => DateTime.UtcNow + timeout - Elapsed;

        public DateTime NextDeadline => DateTime.UtcNow.AddTicks(Math.Min(Patience.Ticks, (timeout - Elapsed).Ticks));
    }
}
