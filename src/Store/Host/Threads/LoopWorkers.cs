namespace Keelson.Store.Host.Threads;

/// <summary>
/// Threads for the long steps and log writes of all stores in this process, so that these occupy no pool threads.
/// </summary>
internal static class LoopWorkers
{
    /// <summary>A thread ends after being idle for this long.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);

    private static readonly Lock Gate = new();
    private static readonly List<Worker> Idle = [];

    /// <summary>Runs a loop until it has nothing to do.</summary>
    public static void Run(Action loop)
    {
        lock (Gate)
        {
            if (Idle is [.., var last])
            {
                Idle.RemoveAt(Idle.Count - 1);
                last.Next = loop;
                last.Signal.Set();
                return;
            }
        }

        var worker = new Worker { Next = loop };
        new Thread(worker.Run) { Name = "keelson loop", IsBackground = true }.UnsafeStart();
    }

    /// <summary>
    /// Runs work that waits for steps of loops, even if its callers block every pool thread while they wait for it.
    /// </summary>
    public static Task RunWaiting(Action work)
    {
        PooledSteps.BeginWait();
        return RunAsync(() =>
        {
            try
            {
                work();
                return true;
            }
            finally
            {
                PooledSteps.EndWait();
            }
        });
    }

    /// <summary>
    /// Runs work that takes long. Callers may block all threads of the pool while they wait for it, so their
    /// continuations run on the thread that did the work.
    /// </summary>
    public static Task<T> RunAsync<T>(Func<T> work)
    {
        var task = new Task<T>(work);
        Run(() => task.RunSynchronously(TaskScheduler.Default));
        return task;
    }

    private sealed class Worker
    {
        public ThreadSignal Signal { get; } = new();

        /// <summary>The loop to run. Set by whoever takes the worker off the stack.</summary>
        public Action? Next { get; set; }

        public void Run()
        {
            while (Take() is { } loop)
            {
                loop();
                lock (Gate)
                {
                    Idle.Add(this);
                }

                Signal.Wait(IdleTimeout);
            }
        }

        /// <summary>The next loop; null if none came before the idle timeout.</summary>
        private Action? Take()
        {
            lock (Gate)
            {
                Action? next = Next;
                Next = null;
                if (next is null)
                {
                    Idle.Remove(this);
                }

                return next;
            }
        }
    }
}
