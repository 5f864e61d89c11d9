using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Logging;

/// <summary>Logs that connections are waiting, at most once a minute, since it happens for each of them.</summary>
internal sealed class ConnectionLog(ILogger logger, TimeProvider time) : IConnectionObserver
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private long? _lastFull;
    private long? _lastFailure;
    private long? _lastRejection;
    private string _rejectionReason = "";

    public void Full(int max)
    {
        if (IsDue(ref _lastFull))
        {
            logger.ConnectionsFull(max);
        }
    }

    public void AcceptFailed(Exception exception)
    {
        if (IsDue(ref _lastFailure))
        {
            logger.AcceptFailed(exception.Message);
        }
    }

    public void Stuck(string client) => logger.ClientIsStuck(client);

    public void Rejected(string client, string reason)
    {
        if (IsNew(reason) | IsDue(ref _lastRejection))
        {
            logger.RejectedClient(client, reason);
        }
    }

    private bool IsNew(string reason) => Interlocked.Exchange(ref _rejectionReason, reason) != reason;

    private bool IsDue(ref long? last)
    {
        lock (_lock)
        {
            if (last is { } before && time.GetElapsedTime(before) < Interval)
            {
                return false;
            }

            last = time.GetTimestamp();
            return true;
        }
    }
}
