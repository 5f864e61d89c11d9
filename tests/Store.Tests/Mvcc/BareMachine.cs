using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.History;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Mvcc;

/// <summary>
/// A state machine whose parts a test can see. Requests reach it without validation, and only the outcome of the last
/// one is kept.
/// </summary>
internal sealed class BareMachine : IRequestOutcomes, IDisposable
{
    private readonly EpochGate _epochs = new();
    private readonly HistoryStore _history;

    public BareMachine(int responseBytesMax = 1 << 20, long lastRevision = long.MaxValue)
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        Pages = new PageStore(new PageStoreOptions { PoisonFreed = true }, _epochs, disk);
        _history = new HistoryStore(new HistoryOptions(), _epochs, disk, HistoryState.Empty);
        var working = new WorkingState(Pages, _history, State) { LastRevision = lastRevision };
        Machine = new StateMachine(Pages, _history, working) { ResponseBytesMax = responseBytesMax };
    }

    public PageStore Pages { get; }

    public StateMachine Machine { get; }

    public StoreState State { get; private set; } = StoreState.Empty;

    /// <summary>The cluster time of the next batches, in milliseconds.</summary>
    public long Time { get; set; }

    public ProtoBuffer Response { get; private set; } = new();

    public StoreError Error { get; private set; }

    public LateResponse? Late { get; private set; }

    /// <summary>Applies the operations as one batch.</summary>
    public void Apply(params IEnumerable<Model.Operation> operations)
    {
        var batch = new BatchWriter();
        foreach (Model.Operation operation in operations)
        {
            batch.Add(ModelRequests.KindOf(operation), Model.RequestEncoder.Encode(operation));
        }

        batch.Finish(Time);
        ApplyEntry(batch.Payload);
    }

    public StoreError Apply(RequestKind kind, ReadOnlySpan<byte> request)
    {
        var batch = new BatchWriter();
        batch.Add(kind, request);
        batch.Finish(Time);
        ApplyEntry(batch.Payload);
        return Error;
    }

    public void ApplyEntry(ReadOnlySpan<byte> entry) =>
        State = Machine.Apply(State.AppliedIndex.Next, new Term(1), entry, this);

    public void Dispose()
    {
        _history.Dispose();
        Pages.Dispose();
        _epochs.Dispose();
    }

    ProtoBuffer? IRequestOutcomes.ResponseOf(int index) => Response = new ProtoBuffer();

    void IRequestOutcomes.Decided(int index, StoreError error, Revision revision, LateResponse? late) =>
        (Error, Late) = (error, late);
}
