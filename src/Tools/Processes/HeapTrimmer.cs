using System.Diagnostics;
using System.Runtime;
using Keelson.Base.Tasks;

namespace Keelson.Tools.Processes;

/// <summary>
/// Collects garbage as <see cref="HeapPolicy"/> decides, and returns to the system what the store has freed.
/// </summary>
internal sealed class HeapTrimmer : IDisposable
{
    private readonly HeapPolicy _policy = new(Environment.ProcessorCount);
    private readonly ITimer _timer;
    private readonly ITimer _youngTimer;

    public HeapTrimmer()
    {
        TimeProvider time = TimeProvider.System.WithAlignedTicks();
        _timer = time.CreateTimer(_ => Check(), null, HeapPolicy.Interval, HeapPolicy.Interval);
        _youngTimer = time.CreateTimer(_ => CheckYoung(), null, HeapPolicy.YoungInterval, HeapPolicy.YoungInterval);
    }

    public void Dispose()
    {
        _timer.Dispose();
        _youngTimer.Dispose();
    }

    private static void CheckYoung()
    {
        if (HeapPolicy.IsYoungDue(HeapSample.ReadUsed(), GC.GetTotalMemory(forceFullCollection: false)))
        {
            GC.Collect(0);
        }
    }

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
                break;
            case HeapStep.Background:
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
                break;
            case HeapStep.Compacting:
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                break;
            default:
                break;
        }

        if (_policy.IsTrimDue(step))
        {
            long began = Stopwatch.GetTimestamp();
            CAllocator.Trim();
            _policy.Trimmed(Stopwatch.GetElapsedTime(began));
        }
    }
}
