using System.Runtime;

namespace Keelson.Tools.Processes;

/// <summary>
/// Returns memory to the system after a burst of requests. The runtime only collects garbage when something is
/// allocated, so an idle server would keep the memory for hours. The C library does the same with memory that the store
/// has freed.
/// </summary>
internal sealed class HeapTrimmer : IDisposable
{
    /// <summary>Growth since the last collection that justifies a pause of some tens of milliseconds.</summary>
    private const long GrownBytesMin = 64 << 20;

    /// <summary>
    /// A process that allocates more than this between two checks is busy, and collects garbage anyway.
    /// </summary>
    private const long BusyBytes = 512 << 20;

    /// <summary>
    /// A process that uses more CPU time than this is serving requests, which would stall for up to 0.4 s: the C
    /// library blocks all allocation while it returns memory.
    /// </summary>
    private static readonly TimeSpan BusyTime = TimeSpan.FromSeconds(0.75);

    /// <summary>Compacting a larger heap would cause too long a pause.</summary>
    private const long MovedBytesMax = 1 << 30;

    /// <summary>
    /// The runtime stops all threads to compact a fragmented heap, which takes seconds for each gigabyte and makes
    /// requests and elections time out. Above this size it may do so only if memory is short (dotnet/runtime, gc.cpp:
    /// generation_to_condemn).
    /// </summary>
    private const long LowLatencyBytesMin = 256 << 20;

    /// <summary>Array pools release unused arrays only after several collections.</summary>
    private const int Collections = 4;

    private const int SkippedChecksMax = 32;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly Timer _timer;
    private long _allocated;
    private TimeSpan _computed;
    private long _baseline;
    private int _left;
    private int _skippedChecks = 1;
    private int _checks;

    public HeapTrimmer()
    {
        _timer = new Timer(_ => Check(), null, Interval, Interval);
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        GCSettings.LatencyMode = GC.GetTotalMemory(forceFullCollection: false) > LowLatencyBytesMin
            ? GCLatencyMode.SustainedLowLatency
            : GCLatencyMode.Interactive;
        long allocated = GC.GetTotalAllocatedBytes();
        TimeSpan computed = Environment.CpuUsage.TotalTime;
        bool isBusy = allocated - _allocated > BusyBytes || computed - _computed > BusyTime;
        _allocated = allocated;
        _computed = computed;
        if (isBusy)
        {
            return;
        }

        if (_left > 0)
        {
            _left--;
            Collect();
        }
        else if (++_checks >= _skippedChecks)
        {
            _checks = 0;
            bool isGrown = GC.GetTotalMemory(forceFullCollection: false) - _baseline > GrownBytesMin;
            _left = isGrown ? Collections : 0;
            // If the memory grows again at once it is needed, so the next collections come less often.
            _skippedChecks = isGrown ? Math.Min(2 * _skippedChecks, SkippedChecksMax) : 1;
        }
    }

    private void Collect()
    {
        bool isMoved = GC.GetTotalMemory(forceFullCollection: false) <= MovedBytesMax;
        GC.Collect(
            GC.MaxGeneration,
            isMoved ? GCCollectionMode.Aggressive : GCCollectionMode.Forced,
            blocking: isMoved,
            compacting: isMoved);
        _baseline = GC.GetTotalMemory(forceFullCollection: false);
        CAllocator.Trim();
    }
}
