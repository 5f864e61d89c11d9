using Keelson.Base.Codec;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Log;
using Keelson.Store.Tests.Mvcc;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Requests that write and read much. They are applied at once, and what they read comes later, as it was when it was
/// their turn. <see cref="ModelTests"/> compare every response, without anything in between.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LateReadTests
{
    private const int Keys = 100;
    private const long TimeoutMilliseconds = 1000;

    private static readonly Model.Operation.Range Everything = new("a", "b");

    private readonly ManualClock _clock = new();
    private readonly HeldThreads _threads = new();

    [Test]
    public async Task Txn_OthersWriteDeleteAndCompactBeforeItReads_SeesItsOwnMoment()
    {
        await using StoreEngine engine = Open();
        await RunAsync(engine, [.. Puts("first")]);
        _threads.Hold();
        var put = new Model.Operation.Put("a!", "own");
        var delete = new Model.Operation.DeleteRange("a", "b") { PreviousKeyValues = true };
        var before = new Model.Operation.Range("a", "b") { Revision = engine.State.Revision.Value };
        Model.Operation[] operations = [Everything, put, Everything, delete, Everything, before];
        Task<Model.OperationResult> reading = RunAsync(engine, new Model.Operation.Txn([], operations, []));
        await TestWait.UntilAsync(() => _threads.IsHolding, "only the reads are left");
        for (int round = 0; round < 30; round++)
        {
            await RunAsync(engine, [.. Puts("later")]);
            await RunAsync(engine, new Model.Operation.DeleteRange("a", "b"));
            await engine.CompactAsync();
            engine.StartReclaim();
        }

        // A caller whose request is applied does not time out any more.
        _clock.Advance(10 * TimeoutMilliseconds);
        await RunAsync(engine, new Model.Operation.Put("b", "after the sweep"));
        _threads.Release();
        IReadOnlyList<Model.OperationResult> results = (await reading).Responses;
        Assert.Multiple(() =>
        {
            Assert.That(ValuesOf(results[0]), Is.EqualTo(Enumerable.Repeat("first", Keys)));
            Assert.That(ValuesOf(results[2]), Is.EqualTo(["own", .. Enumerable.Repeat("first", Keys)]));
            Assert.That(results[2].Count, Is.EqualTo(Keys + 1));
            Assert.That(ValuesOf(results[3]), Is.EqualTo(["own", .. Enumerable.Repeat("first", Keys)]));
            Assert.That(results[3].Deleted, Is.EqualTo(Keys + 1));
            Assert.That(results[4].Count, Is.Zero);
            Assert.That(ValuesOf(results[5]), Is.EqualTo(ValuesOf(results[0])));
        });
        await engine.WaitUntilTrimmedAsync(new(engine.State.CompactRevision), CancellationToken.None)
            .WaitAsync(TestWait.Limit);
    }

    /// <summary>Each transaction gives all keys the same new value and must find them so.</summary>
    [Test]
    public async Task Txns_OfManyClientsWhileTheStoreTrims_FindWhatTheyWrote()
    {
        await using StoreEngine engine = Open();
        await Task.WhenAll(Enumerable.Range(0, 4).Select(client => Task.Run(async () =>
        {
            for (int round = 0; round < 50; round++)
            {
                string value = $"{client} {round}";
                Model.OperationResult result =
                    await RunAsync(engine, new Model.Operation.Txn([], [.. Puts(value), Everything], []));
                Assert.That(ValuesOf(result.Responses[^1]), Is.EqualTo(Enumerable.Repeat(value, Keys)));
                await engine.CompactAsync();
            }
        })));
    }

    [Test]
    public async Task Dispose_WhileARequestReads_WaitsForItsResponse()
    {
        StoreEngine engine = Open();
        await RunAsync(engine, [.. Puts("value")]);
        _threads.Hold();
        var delete = new Model.Operation.DeleteRange("a", "b") { PreviousKeyValues = true };
        Task<Model.OperationResult> reading = RunAsync(engine, delete);
        await TestWait.UntilAsync(() => _threads.IsHolding, "only the reads are left");
        Task stopping = engine.DisposeAsync().AsTask();
        _threads.Release();
        await stopping.WaitAsync(TestWait.Limit);
        Assert.That(ValuesOf(await reading), Is.EqualTo(Enumerable.Repeat("value", Keys)));
    }

    private static IEnumerable<Model.Operation> Puts(string value) =>
        Enumerable.Range(0, Keys).Select(key => new Model.Operation.Put($"a{key:d3}", value));

    private static IEnumerable<string> ValuesOf(Model.OperationResult result) =>
        result.KeyValues.Select(keyValue => keyValue.Value);

    private static Task RunAsync(StoreEngine engine, Model.Operation[] operations) =>
        Task.WhenAll(operations.Select(operation => RunAsync(engine, operation)));

    private static async Task<Model.OperationResult> RunAsync(StoreEngine engine, Model.Operation operation)
    {
        var response = new ProtoBuffer();
        RequestOutcome outcome = await engine.ProposeAsync(
            ModelRequests.KindOf(operation), ModelRequests.Encode(operation), response, ContinuesOn.OwnThread,
            new ProposalTimeout(TimeoutMilliseconds, CancellationToken.None));
        Assert.That(outcome.Error, Is.EqualTo(StoreError.None));
        return Model.ResponseDecoder.Decode(operation, response.Written);
    }

    private StoreEngine Open()
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        var dependencies = new EngineDependencies(disk, _clock, new SeededRandom(2)) { Threads = _threads };
        return StoreEngine.Open(SimulatedEngine.Busy, dependencies);
    }

    /// <summary>The real threads, but that which reads for responses rests while the test says so.</summary>
    private sealed class HeldThreads : IEngineThreads
    {
        private volatile bool _holds;
        private volatile bool _isHolding;
        private ILoop? _reading;

        /// <summary>Whether somebody waits for the thread that rests.</summary>
        public bool IsHolding => _isHolding;

        public void Hold() => _holds = true;

        public void Release()
        {
            _holds = false;
            _reading!.Wake();
        }

        public ILoop CreateLoop(string name, Func<TimeSpan> step, Action<Exception> failed) =>
            EngineThreads.Instance.CreateLoop(name, step, failed);

        public ILoop CreateLongLoop(string name, Func<TimeSpan> step, Action<Exception> failed) =>
            name == "keelson answers"
                ? _reading = CreateLoop(name, () => StepUnlessHeld(step), failed)
                : CreateLoop(name, step, failed);

        public ILogWriters CreateLogWriters(
            IDisk disk, Action<LogWrite, Exception?> completed, IStoreObserver? observer) =>
            EngineThreads.Instance.CreateLogWriters(disk, completed, observer);

        public void Queue(IThreadPoolWorkItem work) => EngineThreads.Instance.Queue(work);

        public Task Run(Action work) => EngineThreads.Instance.Run(work);

        private TimeSpan StepUnlessHeld(Func<TimeSpan> step)
        {
            _isHolding = _holds;
            return _holds ? Timeout.InfiniteTimeSpan : step();
        }
    }
}
