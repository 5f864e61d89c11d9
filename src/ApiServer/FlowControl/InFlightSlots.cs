namespace Keelson.ApiServer.FlowControl;

/// <summary>Counts the requests in flight, up to a limit, and tracks their peak.</summary>
internal sealed class InFlightSlots(int max)
{
    private int _taken;
    private int _peak;
    private int _recentPeak;

    /// <summary>The most slots in use during the last full second.</summary>
    public int RecentPeak => Volatile.Read(ref _recentPeak);

    public bool TryTake()
    {
        int taken = Interlocked.Increment(ref _taken);
        if (taken > max)
        {
            Release();
            return false;
        }

        int peak = Volatile.Read(ref _peak);
        while (taken > peak)
        {
            int seen = Interlocked.CompareExchange(ref _peak, taken, peak);
            peak = seen == peak ? taken : seen;
        }

        return true;
    }

    public void Release() => Interlocked.Decrement(ref _taken);

    /// <summary>Called every second.</summary>
    public void EndSecond() =>
        Volatile.Write(ref _recentPeak, Interlocked.Exchange(ref _peak, Volatile.Read(ref _taken)));
}
