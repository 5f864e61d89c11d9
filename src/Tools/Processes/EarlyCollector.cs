namespace Keelson.Tools.Processes;

/// <summary>
/// Keeps an arbiter's memory small by collecting garbage early. The program lets 32 MB of it pile up, which suits
/// servers, and the runtime reads that setting before the command is known.
/// </summary>
internal sealed class EarlyCollector : IDisposable
{
    private const long GarbageBytesMax = 2 << 20;

    /// <summary>Log entries live long enough to reach the oldest generation, which may grow by this much.</summary>
    private const long GrowthBytesMax = 4 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Timer _timer;
    private long _allocated;
    private long _live;

    public EarlyCollector()
    {
        CAllocator.ShareArenas();
        _timer = new Timer(_ => Check(), null, Interval, Interval);
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        long allocated = GC.GetTotalAllocatedBytes();
        if (allocated - _allocated < GarbageBytesMax)
        {
            return;
        }

        _allocated = allocated;
        GC.Collect(1);

        // A large heap has to double, so that full collections take a bounded share of the time.
        if (GC.GetTotalMemory(forceFullCollection: false) - _live > Math.Max(GrowthBytesMax, _live))
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            _live = GC.GetTotalMemory(forceFullCollection: false);
            CAllocator.Trim();
        }
    }
}
