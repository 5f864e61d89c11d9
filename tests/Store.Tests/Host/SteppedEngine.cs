using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Log;
using Keelson.Store.Tests.Mvcc;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>An engine whose loops take their steps in turn, on the test's thread, so that every run is equal.</summary>
internal sealed class SteppedEngine(IDisk disk) : IEngineThreads, IOrdering, IDisposable
{
    public const string ApplyLoop = "keelson apply";
    public const string MaintenanceLoop = "keelson maintenance";

    private const int RoundsMax = 10_000;

    private readonly List<(string Name, Func<TimeSpan> Step)> _loops = [];
    private Action<Exception>? _fail;

    public ManualClock Clock { get; } = new();

    public StoreEngine Engine { get; private set; } = null!;

    /// <summary>Known from the first replayed entry on, so that a test can watch a start.</summary>
    public StoreParts? Parts { get; private set; }

    /// <summary>The loop that takes no steps.</summary>
    public string? Paused { get; set; }

    public void Open(StoreOptions options) => Engine = StoreEngine.Open(
        options, new EngineDependencies(disk, Clock, new SeededRandom(2)) { Threads = this, Ordering = this });

    /// <summary>Completes within a step. The thread pool would do so after any number of them.</summary>
    public Task ProposeAsync(Model.Operation operation) => Engine.ProposeAsync(
        ModelRequests.KindOf(operation), ModelRequests.Encode(operation), null, ContinuesOn.BatchThread).AsTask();

    /// <summary>Returns when all operations are answered.</summary>
    public void Execute(params IEnumerable<Model.Operation> operations)
    {
        Task[] calls = [.. operations.Select(ProposeAsync)];
        StepUntil(() => Array.TrueForAll(calls, static call => call.IsCompleted));
    }

    public void Step(int rounds = 1)
    {
        for (int round = 0; round < rounds; round++)
        {
            Clock.Advance(1);
            _loops.FindAll(loop => loop.Name != Paused).ForEach(static loop => loop.Step());
        }
    }

    public void StepUntil(Func<bool> isDone)
    {
        for (int round = 0; !isDone(); round++)
        {
            Assert.That(round, Is.LessThan(RoundsMax), "the engine makes no progress");
            Step();
        }
    }

    /// <summary>Stops cleanly, with a last checkpoint.</summary>
    public void Stop()
    {
        Engine.SkipDrain();
        Engine.DisposeAsync().AsTask().Wait();
    }

    /// <summary>Stops without another write.</summary>
    public void Dispose()
    {
        if (Engine is not null)
        {
            _fail!(new OperationCanceledException());
        }
    }

    public bool MayReplay(StoreParts parts, in LogEntryView entry)
    {
        Parts = parts;
        return true;
    }

    public IBatchOrder Create(OrderContext context)
    {
        Parts = context.Parts;
        return new SingleNodeOrdering().Create(context);
    }

    public ILoop CreateLoop(string name, Func<TimeSpan> step, Action<Exception> failed)
    {
        _fail = failed;
        _loops.Add((name, step));
        return new PolledLoop();
    }

    public ILogWriters CreateLogWriters(IDisk disk, Action<LogWrite, Exception?> completed, IStoreObserver? observer) =>
        new ImmediateWriters(disk, completed);

    public void Queue(IThreadPoolWorkItem work) => work.Execute();

    public Task Run(Action work)
    {
        work();
        return Task.CompletedTask;
    }

    private sealed class PolledLoop : ILoop
    {
        public void Start()
        {
        }

        public void Wake()
        {
        }

        public void Dispose()
        {
        }
    }

    private sealed class ImmediateWriters(IDisk disk, Action<LogWrite, Exception?> completed) : ILogWriters
    {
        public void Submit(LogWrite write)
        {
            TryPerform(write, out Exception? failure);
            completed(write, failure);
        }

        public bool TryPerform(LogWrite write, out Exception? failure)
        {
            using IDiskFile file = disk.Open(write.SegmentName, DiskOpenMode.Existing);
            file.WriteDurable(write.Offset, write.Bytes);
            failure = null;
            return true;
        }

        public void Dispose()
        {
        }
    }
}
