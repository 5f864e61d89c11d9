namespace Keelson.ApiServer.Access;

/// <summary>A limited number of slots for requests.</summary>
internal sealed class InFlightSlots(int max)
{
    private int _taken;
    private int _most;
    private int _recentMost;

    /// <summary>The maximum during the last full second.</summary>
    public int RecentMost => Volatile.Read(ref _recentMost);

    public bool TryTake()
    {
        int taken = Interlocked.Increment(ref _taken);
        if (taken > max)
        {
            GiveBack();
            return false;
        }

        int most = Volatile.Read(ref _most);
        while (taken > most)
        {
            int seen = Interlocked.CompareExchange(ref _most, taken, most);
            most = seen == most ? taken : seen;
        }

        return true;
    }

    public void GiveBack() => Interlocked.Decrement(ref _taken);

    /// <summary>Called every second.</summary>
    public void EndSecond() =>
        Volatile.Write(ref _recentMost, Interlocked.Exchange(ref _most, Volatile.Read(ref _taken)));
}
