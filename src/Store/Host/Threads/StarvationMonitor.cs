namespace Keelson.Store.Host.Threads;

/// <summary>
/// Detects thread pool starvation. A program may block every pool thread on asynchronous calls
/// (<c>PutAsync(…).Result</c>), and the pool adds threads slowly: 64 such calls took 13 s. Until the pool recovers,
/// the store's own threads run its steps and complete its callers.
/// </summary>
/// <remarks>
/// One thread watches, from the first step that needs the pool until a second after the last one.
/// </remarks>
internal sealed class StarvationMonitor : IThreadPoolWorkItem
{
    /// <summary>Longer than a busy pool usually takes, and than a pause of the garbage collector.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(100);

    private const long IdleMilliseconds = 1000;

    private static int _isWatched;
    private static long _lastUse;
    private static volatile bool _isStarved;

    private readonly ThreadSignal _ran = new();

    private StarvationMonitor()
    {
    }

    /// <summary>True while work queued to the pool does not start.</summary>
    public static bool IsStarved => _isStarved;

    /// <summary>Called when a step waits for the pool.</summary>
    public static void Begin()
    {
        Volatile.Write(ref _lastUse, Environment.TickCount64);
        if (Volatile.Read(ref _isWatched) == 0 && Interlocked.Exchange(ref _isWatched, 1) == 0)
        {
            LoopWorkers.Run(Watch);
        }
    }

    public void Execute() => _ran.Set();

    private static void Watch()
    {
        long probed = 0;
        while (Environment.TickCount64 - Volatile.Read(ref _lastUse) < IdleMilliseconds)
        {
            // Probe only if a step was queued since shortly before the last probe. Each probe wakes a pool thread,
            // whose spinning would be most of what an idle store costs.
            if (Volatile.Read(ref _lastUse) + (long)ProbeTimeout.TotalMilliseconds >= probed)
            {
                probed = Environment.TickCount64;
                Probe();
            }

            Thread.Sleep(ProbeTimeout);
        }

        Volatile.Write(ref _isWatched, 0);
        Interlocked.MemoryBarrier();
        if (Environment.TickCount64 - Volatile.Read(ref _lastUse) < IdleMilliseconds)
        {
            // A step was queued after the last check, and started no watcher because this one was still running.
            Begin();
        }
    }

    private static void Probe()
    {
        var probe = new StarvationMonitor();
        // The global queue is first in, first out: when the probe runs, all earlier work has started.
        ThreadPool.UnsafeQueueUserWorkItem(probe, preferLocal: false);
        if (!probe._ran.Wait(ProbeTimeout))
        {
            HandleStarvation(probe);
        }
    }

    private static void HandleStarvation(StarvationMonitor probe)
    {
        _isStarved = true;
        PooledSteps.BeginWait();
        probe._ran.WaitUntilSet();
        PooledSteps.EndWait();
        _isStarved = false;
    }
}
