using System.Runtime;

namespace Keelson.Tools.Processes;

/// <summary>
/// Collects garbage as <see cref="HeapPolicy"/> decides, and returns to the system what the store has freed.
/// </summary>
internal sealed class HeapTrimmer : IDisposable
{
    private readonly HeapPolicy _policy = new(Environment.ProcessorCount);
    private readonly Timer _timer;

    public HeapTrimmer()
    {
        _timer = new Timer(_ => Check(), null, HeapPolicy.Interval, HeapPolicy.Interval);
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        // The runtime stops all threads to compact a fragmented heap, which takes seconds for each gigabyte and makes
        // requests and elections time out. In this mode it does so only if memory is short (dotnet/runtime, gc.cpp:
        // generation_to_condemn).
        GCSettings.LatencyMode = GC.GetTotalMemory(forceFullCollection: false) > HeapPolicy.MovedBytesMax
            ? GCLatencyMode.SustainedLowLatency
            : GCLatencyMode.Interactive;
        HeapStep step = _policy.Decide(HeapSample.Take());
        switch (step)
        {
            case HeapStep.Young:
                GC.Collect(1);
                return;
            case HeapStep.Background:
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
                break;
            case HeapStep.Compacting:
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                break;
            default:
                return;
        }

        // The C library blocks all allocation while it returns memory, for up to 0.4 s after a burst.
        if (_policy.IsQuiet)
        {
            CAllocator.Trim();
        }
    }
}
