using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Requests;
using Keelson.Store.Tests.Mvcc;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Runs a workload on a disk that fails at some call. The store is opened, used and stopped several times, until the
/// end or the fault. After a restart, the state must be the one after some number of proposals, and include every
/// acknowledged one.
/// </summary>
internal sealed class CrashRun(CrashWorkload workload, IDisk disk, ulong seed)
{
    private const int SessionCount = 3;
    private const int InFlightMax = 6;
    private const int PassEvery = 8;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private static readonly EngineTuning SmallTuning = new() { FirstLogSegmentBytes = 64 << 10 };

    private static readonly EngineTuning BusyTuning = SmallTuning with
    {
        CheckpointRequests = 12,
        CheckpointBytes = 2 << 10,
        HistorySegmentBytes = 2 << 10,
        HistoryChunkBytes = 512,
        PageSplitBytes = 256,
        LeafPatchShare = 1,
        ParentRecordsMax = 3,
        SparseTreeSegmentBytesMin = 256,
        MaintenanceInterval = TimeSpan.FromMilliseconds(1),
    };

    private readonly SeededRandom _random = new(seed);
    private readonly ManualClock _clock = new();
    private int _acknowledged;
    private int _proposed;

    /// <summary>
    /// Whether there is a checkpoint every few entries and a segment for every few frames, so that maintenance always
    /// has work.
    /// </summary>
    public bool IsBusy { get; init; }

    /// <summary>The exception that ended the run early; null if there was none.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Runs the workload. If a fault ends it, the exception is in <see cref="Failure"/>.</summary>
    public Task RunAsync() => RunSessionsAsync(afterRestart: false);

    /// <summary>
    /// Opens the disk as it is now. The state must be the one after some number of proposals, not fewer than were
    /// acknowledged. The run may continue from there.
    /// </summary>
    public async Task VerifyAsync()
    {
        StoreEngine engine = StoreEngine.Open(disk, Options, _clock, _random);
        try
        {
            await CheckStateAsync(engine);
        }
        finally
        {
            await engine.DisposeAsync().AsTask().WaitAsync(Deadline);
        }
    }

    /// <summary>Checks the state as <see cref="VerifyAsync"/> does, and runs the rest of the workload on it.</summary>
    public Task ContinueAsync() => RunSessionsAsync(afterRestart: true);

    /// <summary>Whether a restart finds a correct state; false if it does not, or if it fails.</summary>
    public async Task<bool> IsRecoveredAsync()
    {
        try
        {
            StoreEngine engine = StoreEngine.Open(disk, Options, _clock, _random);
            bool whole = FindPrefix(engine) >= _acknowledged;
            await engine.DisposeAsync().AsTask().WaitAsync(Deadline);
            return whole;
        }
        catch (StoreDamageException)
        {
            return false;
        }
    }

    /// <summary>Opens the store, which may fail as well.</summary>
    public async Task TryOpenAsync()
    {
        try
        {
            await StopAsync(StoreEngine.Open(disk, Options, _clock, _random));
        }
        catch (DiskException)
        {
            // This is the fault of the test. The next start must cope with its result.
        }
    }

    private async Task RunSessionsAsync(bool afterRestart)
    {
        do
        {
            await RunSessionAsync(afterRestart);
            afterRestart = false;
        }
        while (_proposed < workload.Operations.Count && Failure is null);
    }

    private async Task RunSessionAsync(bool afterRestart)
    {
        StoreEngine? engine = null;
        try
        {
            engine = StoreEngine.Open(disk, Options, _clock, _random);
            if (afterRestart)
            {
                await CheckStateAsync(engine);
            }

            int end = EndOfSession;
            while (_proposed < end && Failure is null)
            {
                await ProposeGroupAsync(engine, Math.Min(1 + _random.Below(InFlightMax), end - _proposed));
                if (IsBusy && _random.Below(PassEvery) == 0)
                {
                    engine.StartReclaim();
                }
            }
        }
        catch (DiskException exception)
        {
            Failure ??= exception;
        }
        finally
        {
            await StopAsync(engine);
        }
    }

    /// <summary>The number of proposals after which the store is stopped and opened again.</summary>
    private int EndOfSession
    {
        get
        {
            int perSession = workload.Operations.Count / SessionCount;
            return Math.Min(workload.Operations.Count, ((_proposed / perSession) + 1) * perSession);
        }
    }

    private async Task CheckStateAsync(StoreEngine engine)
    {
        int prefix = FindPrefix(engine);
        Assert.That(prefix, Is.GreaterThanOrEqualTo(_acknowledged), () => Describe(engine));
        await CompareEventsAsync(engine, workload.StateAfter(prefix));
        (_acknowledged, _proposed, Failure) = (prefix, prefix, null);
    }

    /// <summary>Makes several proposals at once. They are applied in the order in which they were made.</summary>
    private async Task ProposeGroupAsync(StoreEngine engine, int count)
    {
        var waiting = new List<(int Position, ProtoBuffer Response, Task<RequestOutcome> Outcome)>();
        for (int started = 0; started < count; started++)
        {
            Model.Operation operation = workload.Operations[_proposed];
            var response = new ProtoBuffer();
            Task<RequestOutcome> outcome = engine.ProposeAsync(
                ModelRequests.KindOf(operation), ModelRequests.Encode(operation), response).AsTask();
            waiting.Add((_proposed++, response, outcome));
        }

        foreach ((int position, ProtoBuffer response, Task<RequestOutcome> outcome) in waiting)
        {
            try
            {
                CheckResponse(position, response, await outcome.WaitAsync(Deadline));
            }
            catch (Exception exception) when (exception is DiskException or StoreException)
            {
                Failure ??= exception;
            }
        }
    }

    private void CheckResponse(int position, ProtoBuffer response, RequestOutcome outcome)
    {
        Model.Operation operation = workload.Operations[position];
        if (outcome.Error == StoreError.Stopped)
        {
            Failure ??= new StoreException(outcome.Error);
            return;
        }

        Model.OperationResult actual = outcome.Error == StoreError.None
            ? Model.ResponseDecoder.Decode(operation, response.Written) with { Revision = outcome.Revision.Value }
            : ModelRequests.Failed(outcome.Error);
        Assert.That(actual, Is.EqualTo(workload.Results[position]), () => operation.ToString());
        Assert.That(_acknowledged, Is.EqualTo(position), "responses come in order, so none follows a failed one");
        _acknowledged++;
    }

    private async Task StopAsync(StoreEngine? engine)
    {
        if (engine is null)
        {
            return;
        }

        try
        {
            await engine.DisposeAsync().AsTask().WaitAsync(Deadline);
        }
        catch (DiskException exception)
        {
            Failure ??= exception;
        }
    }

    /// <summary>
    /// A watch from the oldest readable revision must see every event, including deletions at the compact revision
    /// (etcd issues 18089 and 19179).
    /// </summary>
    private static async Task CompareEventsAsync(StoreEngine engine, Model.EtcdModel model)
    {
        long from = Math.Max(1, model.CompactRevision);
        IReadOnlyList<Model.WatchEvent> expected = model.Watch("\0", "\0", from)!;
        Assert.That(await WatchReading.ReadAsync(engine, from, expected.Count), Is.EqualTo(expected));
    }

    /// <summary>
    /// The number of proposals in the state, which must not be less than the acknowledged ones; -1 if it is no valid
    /// state.
    /// </summary>
    private int FindPrefix(StoreEngine engine) =>
        Enumerable.Range(_acknowledged, _proposed - _acknowledged + 1)
            .Reverse()
            .FirstOrDefault(count => Equals(engine, workload.StateAfter(count)), -1);

    private static bool Equals(StoreEngine engine, Model.EtcdModel model)
    {
        bool sameHead = engine.State.Revision.Value == model.Revision
            && engine.State.CompactRevision == model.CompactRevision
            && engine.ListLeases().Select(id => id.Value).Order().SequenceEqual(model.LeaseIds)
            && engine.State.Alarms != Store.Mvcc.AlarmFlags.None == model.HasAlarm;
        for (long revision = Math.Max(1, model.CompactRevision); sameHead && revision <= model.Revision; revision++)
        {
            var all = new Model.Operation.Range("\0", "\0") { Revision = revision };
            sameHead = model.Apply(all).Equals(Read(engine, all));
        }

        return sameHead;
    }

    private static Model.OperationResult Read(StoreEngine engine, Model.Operation.Range range)
    {
        var response = new ProtoBuffer();
        StoreError error = engine.Range(
            RangeRequest.Parse(Model.RequestEncoder.Encode(range)), response, out Revision current);
        return error == StoreError.None
            ? Model.ResponseDecoder.Decode(range, response.Written) with { Revision = current.Value }
            : ModelRequests.Failed(error);
    }

    private string Describe(StoreEngine engine) =>
        $"{_acknowledged} acknowledged of {_proposed} proposed; found revision {engine.State.Revision}, "
        + $"compacted {engine.State.CompactRevision}, applied {engine.State.AppliedIndex}; "
        + $"acknowledged is revision {workload.StateAfter(_acknowledged).Revision}, failed: {Failure?.Message}";

    private StoreOptions Options => new()
    {
        LogSegmentBytes = 2 << 20,
        TailBytesMax = IsBusy ? 1 << 10 : 32 << 20,
        Failed = static _ => { },
        Tuning = IsBusy ? BusyTuning : SmallTuning,
    };
}
