using Keelson.Base.Seams;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Threads;

/// <summary>The real threads: for loops, for log writes, and the thread pool for callers' continuations.</summary>
/// <remarks>
/// The engine is a set of loops. A loop is a step function that never runs twice at a time, and is called again when
/// the loop is woken or the sleep that it returned is over. A write passes through them like this:
/// <code>
///  caller ──► commit ──► log writers ──► commit ──► apply ──┬─► the caller's continuation
///             makes a    up to four      passes on  changes ├─► responses  long reads for late responses
///             batch      writes at once  the batch  state   └─► watch      events for streams
///
///  beside them:  sweep (timeouts, cancellations)    maintenance (checkpoints, log segments, reclaim)
/// </code>
/// Which thread runs a step depends on where the store lives:
/// <code>
///                     a server (Serving)            embedded (OnDemand)
///  a loop is          a LoopThread                  an OnDemandLoop
///  short steps        the loop's own thread, or     the thread pool, through PooledSteps
///                     the one that read a socket
///  long steps         the loop's own thread         LoopWorkers, shared by all stores of the process
///   (responses, maintenance)
///  log writes         LogWriterPool, on threads of LoopWorkers
///  an idle store      keeps its loops' threads      has no thread
/// </code>
/// The rest of this folder serves two purposes. <b>Fewer thread switches</b>, each of which costs more than most steps:
/// a thread that brings work may run the step itself (<see cref="ILoop.StepInline"/>), write the log itself
/// (<see cref="ILogWriters.TryPerform"/>) and then run the caller's continuation (<see cref="NextOnThread"/>), which
/// may do the same for its next write (<c>LoneWrites</c>). A server's socket threads do the same once they have handled
/// a read (<see cref="INetworkThreads"/>). <b>Progress while callers block</b> every thread of the pool: a blocking
/// call announces itself to <see cref="PooledSteps"/>, and <see cref="StarvationMonitor"/> notices those that do not;
/// steps then move to <see cref="LoopWorkers"/>.
/// </remarks>
internal sealed class EngineThreads : IEngineThreads
{
    private static readonly TimeSpan WriterIdleTimeout = TimeSpan.FromMilliseconds(10);

    private readonly bool _isOnDemand;
    private readonly INetworkThreads? _network;

    private EngineThreads(bool isOnDemand, INetworkThreads? network = null)
    {
        _isOnDemand = isOnDemand;
        _network = network;
    }

    /// <summary>Each loop keeps its thread.</summary>
    public static EngineThreads Instance { get; } = new(isOnDemand: false);

    /// <summary>For programs that embed stores: an idle store has no threads.</summary>
    public static EngineThreads OnDemand { get; } = new(isOnDemand: true);

    /// <summary>For servers: each loop keeps its thread, and threads that read sockets run steps too.</summary>
    public static EngineThreads Serving(INetworkThreads network) => new(isOnDemand: false, network);

    public ILoop CreateLoop(string name, Func<TimeSpan> step, Action<Exception> failed) =>
        _isOnDemand ? new OnDemandLoop(step, failed) : new LoopThread(name, step, failed) { Network = _network };

    public ILoop CreateLongLoop(string name, Func<TimeSpan> step, Action<Exception> failed) =>
        _isOnDemand ? new OnDemandLoop(step, failed, isLong: true) : new LoopThread(name, step, failed);

    public ILogWriters CreateLogWriters(
        IDisk disk, Action<LogWrite, Exception?> completed, IStoreObserver? observer) =>
        new LogWriterPool(disk, completed, observer: observer, idleTimeout: _isOnDemand ? WriterIdleTimeout : null)
        {
            Network = _network,
        };

    public bool IsPoolStarved => _isOnDemand && StarvationMonitor.IsStarved;

    public void Queue(IThreadPoolWorkItem work) =>
        ThreadPool.UnsafeQueueUserWorkItem(Gathered(work), preferLocal: false);

    public void QueueSoon(IThreadPoolWorkItem work)
    {
        IThreadPoolWorkItem gathered = Gathered(work);
        if (_network?.TryDefer(gathered) != true)
        {
            ThreadPool.UnsafeQueueUserWorkItem(gathered, preferLocal: false);
        }
    }

    public void Gather(IThreadPoolWorkItem work)
    {
        if (_network is null)
        {
            work.Execute();
        }
        else
        {
            _network.Gather(work);
        }
    }

    public void QueueNext(IThreadPoolWorkItem work)
    {
        if (IsPoolStarved)
        {
            LoopWorkers.Run(work.Execute);
        }
        else if (!NextOnThread.TrySet(work))
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: true);
        }
    }

    public Task Run(Action work) => _isOnDemand ? LoopWorkers.RunWaiting(work) : Task.Run(work);

    private IThreadPoolWorkItem Gathered(IThreadPoolWorkItem work) =>
        _network is null ? work : new GatheredWork(_network, work);

    private sealed class GatheredWork(INetworkThreads network, IThreadPoolWorkItem work) : IThreadPoolWorkItem
    {
        public void Execute() => network.Gather(work);
    }
}
