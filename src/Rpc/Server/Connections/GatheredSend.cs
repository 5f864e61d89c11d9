namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Decides when a connection's output is sent: at once, unless the last send was a moment ago. In that case more
/// responses are likely to follow, so the send is queued behind the thread pool's current work and carries them all.
/// </summary>
internal struct GatheredSend
{
    private const int WindowMilliseconds = 1;

    private long _startedAt;

    /// <summary>Sends the connection's pending output. Called by the thread that found no send in progress.</summary>
    /// <param name="isLast">Whether no other response can follow, since no call is open.</param>
    public void Start(IThreadPoolWorkItem connection, bool isLast = false)
    {
        long now = Environment.TickCount64;
        bool isAlone = now - _startedAt > WindowMilliseconds;
        _startedAt = now;
        if (isAlone || isLast)
        {
            connection.Execute();
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(connection, preferLocal: false);
        }
    }
}
