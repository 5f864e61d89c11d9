using Keelson.Base.Seams;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Threads;

/// <summary>
/// Runs the engine's code. The engine uses real threads, and the simulator runs the same code on a single one.
/// </summary>
internal interface IEngineThreads
{
    /// <summary>A loop that does nothing before it is started.</summary>
    /// <param name="name">Shown by debuggers and dumps.</param>
    /// <param name="step">
    /// Does a piece of work and returns how long to sleep unless woken: zero to run again at once, Timeout.Infinite to
    /// sleep until woken.
    /// </param>
    /// <param name="failed">Called from the loop with what a step threw; the loop has ended then.</param>
    ILoop CreateLoop(string name, Func<TimeSpan> step, Action<Exception> failed);

    /// <summary>Like <see cref="CreateLoop"/>, for a loop whose steps may take seconds.</summary>
    ILoop CreateLongLoop(string name, Func<TimeSpan> step, Action<Exception> failed) =>
        CreateLoop(name, step, failed);

    /// <param name="disk">Where the segments are.</param>
    /// <param name="completed">Called when a submitted write completes; must be quick and not throw.</param>
    /// <param name="observer">Notified of how long writes took; optional.</param>
    ILogWriters CreateLogWriters(IDisk disk, Action<LogWrite, Exception?> completed, IStoreObserver? observer);

    /// <summary>
    /// Whether the thread pool is starved because callers block its threads. Each caller is then completed by a
    /// <see cref="QueueNext"/> of its own.
    /// </summary>
    bool IsPoolStarved => false;

    /// <summary>Like <see cref="Gather"/>, but on another thread. Used to complete callers.</summary>
    void Queue(IThreadPoolWorkItem work);

    /// <summary>
    /// Like <see cref="Queue"/>, but a socket thread may run the work itself once it has handled its read.
    /// </summary>
    void QueueSoon(IThreadPoolWorkItem work) => Queue(work);

    /// <summary>Runs a short work item on this thread. The responses that it writes are sent together.</summary>
    void Gather(IThreadPoolWorkItem work) => work.Execute();

    /// <summary>Queues work that may block: a caller's code. This thread may run it after its steps.</summary>
    void QueueNext(IThreadPoolWorkItem work) => Queue(work);

    /// <summary>Runs work that blocks until the loops end, such as stopping the store.</summary>
    Task Run(Action work);

    /// <summary>Blocks work of <see cref="Run"/> until the loops have reached a condition, or the time is up.</summary>
    void WaitUntil(Func<bool> condition, TimeSpan timeout) => SpinWait.SpinUntil(condition, timeout);
}
