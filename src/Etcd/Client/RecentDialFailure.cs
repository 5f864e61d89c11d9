using System.Net.Sockets;

namespace Keelson.Etcd.Client;

/// <summary>
/// Fails all calls that wait for one connection together. .NET fails only the first and dials again for each of the
/// others (dotnet/runtime, HttpConnectionPool.Http2.cs), so a machine that is off would cost them seconds each in turn.
/// </summary>
internal sealed class RecentDialFailure
{
    /// <summary>A failure is repeated for a part of the time that it took, so a refusal delays nothing.</summary>
    private const int RepeatDivisor = 4;

    private long _repeatUntil;
    private volatile SocketError _error;

    public async ValueTask<Stream> DialAsync(Func<ValueTask<Stream>> dial)
    {
        long started = Environment.TickCount64;
        if (started < Volatile.Read(ref _repeatUntil))
        {
            throw new SocketException((int)_error);
        }

        try
        {
            return await dial();
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            long now = Environment.TickCount64;
            _error = (exception as SocketException)?.SocketErrorCode ?? SocketError.TimedOut;
            Volatile.Write(ref _repeatUntil, now + ((now - started) / RepeatDivisor));
            throw;
        }
    }
}
