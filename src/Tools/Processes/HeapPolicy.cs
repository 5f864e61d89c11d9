namespace Keelson.Tools.Processes;

/// <summary>
/// Keeps the heap in proportion to what is live. The runtime lets the oldest generation double before it collects it
/// (dotnet/runtime, gc.cpp: static_data_table), and in a quiet server it keeps the memory of a burst for hours.
/// </summary>
internal sealed class HeapPolicy(int processors)
{
    /// <summary>Between two calls of <see cref="Decide"/>.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>Between two calls of <see cref="IsYoungDue"/>.</summary>
    public static readonly TimeSpan YoungInterval = TimeSpan.FromSeconds(1);

    /// <summary>Compacting more live bytes would stop requests for several tenths of a second.</summary>
    public const long MovedBytesMax = 256 << 20;

    /// <summary>A process that allocates more than this in an interval is busy.</summary>
    private const long BusyBytes = 512 << 20;

    /// <summary>So is one that uses more CPU time than this.</summary>
    private static readonly TimeSpan BusyTime = TimeSpan.FromSeconds(0.75);

    /// <summary>A large heap may grow by this fraction of its live bytes between two background collections.</summary>
    private const int GrowthDivisor = 4;

    /// <summary>
    /// Marking more live bytes takes so long that requests queue up behind it, unless half the processors are free.
    /// </summary>
    private const long MarkedBytesMax = 1 << 30;

    private const long BackgroundBytesMin = 128 << 20;
    private const long CompactingBytesMin = 24 << 20;

    /// <summary>The runtime would first fill at least 32 MB, which then stay resident.</summary>
    private const long YoungBytesMin = 2 << 20;

    /// <summary>Array pools release unused arrays only after several collections.</summary>
    private const int CompactionsInRow = 4;

    private const int SkippedChecksMax = 32;

    /// <summary>In a larger heap, collections take longer, and 32 MB of garbage matter less.</summary>
    private const long SmallHeapBytesMax = 32 << 20;

    /// <summary>The C library's heap is trimmed again after this many times as long as the last trim took.</summary>
    private const int TrimPauseFactor = 5000;

    private HeapSample _last = new(0, TimeSpan.Zero, 0, 0, 0);
    private bool _wasCompactionDue;
    private long _collectedAt;
    private long _compactedBytes;
    private int _compactionsLeft;
    private int _skippedChecks = 1;
    private int _checks;
    private TimeSpan _untilTrim;

    /// <summary>Whether the last interval had so few requests that a short stall would hardly be noticed.</summary>
    public bool IsQuiet { get; private set; }

    /// <summary>Whether a small heap has so much garbage that it should not wait for the runtime.</summary>
    /// <param name="used">Bytes in use after the last collection.</param>
    /// <param name="total">Those, and what was allocated since.</param>
    public static bool IsYoungDue(long used, long total) =>
        used <= SmallHeapBytesMax && total - used > Math.Max(YoungBytesMin, used / GrowthDivisor);

    /// <summary>
    /// Whether the C library should return its free memory after this step. It blocks all allocation meanwhile, for up
    /// to 0.4 s after a burst. The store frees its caches without any collection, so it is also due now and then.
    /// </summary>
    public bool IsTrimDue(HeapStep step) =>
        IsQuiet && (step is HeapStep.Background or HeapStep.Compacting || _untilTrim <= TimeSpan.Zero);

    public void Trimmed(TimeSpan took) => _untilTrim = took * TrimPauseFactor;

    public HeapStep Decide(HeapSample now)
    {
        _untilTrim -= Interval;
        TimeSpan computed = now.Computed - _last.Computed;
        IsQuiet = now.Allocated - _last.Allocated <= BusyBytes && computed <= BusyTime;
        if (_wasCompactionDue)
        {
            _compactedBytes = now.Live;
        }

        _last = now;
        _wasCompactionDue = IsQuiet && IsCompactionDue(now);
        HeapStep step = Choose(now, computed, _wasCompactionDue);
        if (step != HeapStep.None)
        {
            _collectedAt = now.Allocated;
        }

        return step;
    }

    private HeapStep Choose(HeapSample now, TimeSpan computed, bool isCompactionDue)
    {
        if (isCompactionDue)
        {
            // Most of a large heap may be garbage by now, and a background collection finds that out.
            return now.Used <= MovedBytesMax ? HeapStep.Compacting : HeapStep.Background;
        }

        if (now.Used - now.Live > Math.Max(BackgroundBytesMin, now.Live / GrowthDivisor))
        {
            bool wouldDelayRequests = now.Live > MarkedBytesMax && computed > Interval * processors / 2;
            return wouldDelayRequests ? HeapStep.None : HeapStep.Background;
        }

        return IsQuiet && now.Allocated - _collectedAt > YoungBytesMin ? HeapStep.Young : HeapStep.None;
    }

    private bool IsCompactionDue(HeapSample now)
    {
        if (_compactionsLeft > 0)
        {
            _compactionsLeft--;
            return true;
        }

        if (++_checks >= _skippedChecks)
        {
            _checks = 0;
            bool isGrown = now.Committed - _compactedBytes > Math.Max(CompactingBytesMin, _compactedBytes);
            _compactionsLeft = isGrown ? CompactionsInRow : 0;
            // If the memory grows again at once it is needed, so the next compactions come less often.
            _skippedChecks = isGrown ? Math.Min(2 * _skippedChecks, SkippedChecksMax) : 1;
        }

        return false;
    }
}
