namespace Keelson.Client.Caches;

/// <summary>The highest resourceVersion reached so far. Callers can wait until it reaches a given version.</summary>
internal sealed class VersionWatermark
{
    private readonly Lock _lock = new();
    private readonly List<(long Version, Waiter<bool> Waiter)> _waiting = [];
    private long _reached = -1;

    /// <summary>-1 at the beginning.</summary>
    public long Reached => Volatile.Read(ref _reached);

    public void Reach(long version)
    {
        if (version > Reached)
        {
            Set(version);
        }
    }

    /// <summary>
    /// May also move back, as when a server is restored from a backup. That releases all waiters, because their
    /// versions may never come.
    /// </summary>
    public void Set(long version)
    {
        lock (_lock)
        {
            bool isBack = version < _reached;
            Volatile.Write(ref _reached, version);
            foreach ((long awaited, Waiter<bool> waiter) in _waiting)
            {
                if (isBack || awaited <= version)
                {
                    waiter.TrySetResult(true);
                }
            }
        }
    }

    public async Task WaitAsync(long version, CancellationToken cancellation)
    {
        var waiter = new Waiter<bool>();
        lock (_lock)
        {
            if (version <= _reached)
            {
                return;
            }

            _waiting.Add((version, waiter));
        }

        try
        {
            await waiter.WaitAsync(cancellation);
        }
        finally
        {
            lock (_lock)
            {
                _waiting.Remove((version, waiter));
            }
        }
    }
}
