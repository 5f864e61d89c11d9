using System.Collections.Concurrent;

namespace Keelson.Store.Host.Threads;

/// <summary>
/// Loops whose next step is queued for the thread pool. Blocking callers may occupy every pool thread, and the pool
/// adds threads slowly, so the store's own threads run the steps while any caller blocks.
/// </summary>
internal sealed class PooledSteps : IThreadPoolWorkItem
{
    private static readonly PooledSteps Next = new();
    private static readonly ConcurrentQueue<OnDemandLoop> Due = new();
    private static readonly ConcurrentQueue<Action> Turns = new();
    private static int _waiting;

    private PooledSteps()
    {
    }

    /// <summary>The calling thread is about to block until steps have run, which may be queued already.</summary>
    public static void BeginWait()
    {
        Interlocked.Increment(ref _waiting);
        TakeOver();
    }

    public static void EndWait() => Interlocked.Decrement(ref _waiting);

    public static void Add(OnDemandLoop loop)
    {
        Due.Enqueue(loop);
        // BeginWait raises the count and then drains the queue; this fills the queue and then reads the count. With a
        // fence in the middle of both, at least one of them sees the other's write, so no step is left to a full pool.
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _waiting) > 0)
        {
            TakeOver();
            return;
        }

        StarvationMonitor.Begin();
        // Queued behind the tasks that are ready to run, so that their requests share the next batch.
        ThreadPool.UnsafeQueueUserWorkItem(Next, preferLocal: false);
    }

    /// <summary>Like <see cref="Add"/>, for a caller whose turn at a lock has come.</summary>
    public static void AddTurn(Action resume)
    {
        Turns.Enqueue(resume);
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _waiting) > 0)
        {
            TakeOver();
            return;
        }

        StarvationMonitor.Begin();
        ThreadPool.UnsafeQueueUserWorkItem(static _ => RunTurn(), state: null);
    }

    /// <summary>One step on a thread of the pool, and then the code that waited for it.</summary>
    public void Execute()
    {
        if (Due.TryDequeue(out OnDemandLoop? loop))
        {
            NextOnThread.Expect();
            loop.RunOnce();
            NextOnThread.Run();
        }
    }

    private static void RunTurn()
    {
        if (Turns.TryDequeue(out Action? resume))
        {
            resume();
        }
    }

    private static void TakeOver()
    {
        while (Turns.TryDequeue(out Action? resume))
        {
            LoopWorkers.Run(resume);
        }

        while (Due.TryDequeue(out OnDemandLoop? loop))
        {
            LoopWorkers.Run(loop.RunOnce);
        }
    }
}
