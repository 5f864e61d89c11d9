using Keelson.Base;
using Keelson.Base.Memory;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using static Keelson.Simulation.Model.Operation;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Mvcc;

/// <summary>What the state machine does around the requests of a batch: refusing, counting and freeing.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BatchApplicationTests : IDisposable
{
    private const int ResponseBytesMax = 1000;

    private readonly BareMachine _store = new(ResponseBytesMax);

    private StateMachine Machine => _store.Machine;

    public void Dispose() => _store.Dispose();

    [Test]
    public void Batch_OfANewerProgram_IsRefusedAsSuch()
    {
        byte[] batch = EmptyBatch();
        batch[BatchLayout.VersionOffset] = (byte)(FileFormat.Batch.Newest + 1);
        Assert.That(() => _store.ApplyEntry(batch), Throws.TypeOf<StoreVersionException>());
    }

    [Test]
    public void Batch_WithFewerRequestsThanItClaims_StopsTheStore()
    {
        byte[] batch = EmptyBatch();
        batch[BatchLayout.RequestCountOffset] = 1;
        Assert.That(() => _store.ApplyEntry(batch), Throws.TypeOf<InvariantException>());
    }

    [Test]
    public void Request_CutOffAfterItsKey_IsMalformedAndChangesNothing([Values] bool deletes)
    {
        PutKeys("a");
        byte[] request = [0x0A, 1, (byte)'a', 0x12, 5];
        Assert.That(
            _store.Apply(deletes ? RequestKind.DeleteRange : RequestKind.Put, request),
            Is.EqualTo(StoreError.Malformed));
        Assert.That(_store.State.Revision.Value, Is.EqualTo(2));
    }

    [Test]
    public void Observer_SeesEachEntryWithTheStateAfterIt()
    {
        var observer = new Recorder();
        Machine.Observer = observer;
        _store.ApplyEntry([]);
        StoreState first = _store.State;
        _store.ApplyEntry(EmptyBatch());
        Assert.That(observer.Seen, Is.EqualTo(new[] { (0, first), (BatchLayout.HeaderBytes, _store.State) }));
    }

    [Test]
    public void AppliedRequests_BatchWithoutAny_CountsAsOne()
    {
        PutKeys("a", "b", "c");
        Assert.That(Machine.AppliedRequests, Is.EqualTo(3));
        _store.Apply();
        Assert.That(Machine.AppliedRequests, Is.EqualTo(4));
    }

    [Test]
    public void AppliedBytes_LeaveOutWhatIsWrittenBetweenBatches()
    {
        PutKeys("a", "b", "c");
        long applied = Machine.RecordedBytes;
        DeleteAllPostponed();
        long between = Machine.RecordedBytes - applied;
        PutKeys("d");
        Assert.That(between, Is.Positive);
        Assert.That(Machine.AppliedBytes, Is.EqualTo(Machine.RecordedBytes - between));
    }

    [Test]
    public void CopiedLeafBytes_CountALeafOnceAfterACheckpointBegan()
    {
        PutKeys("a");
        _store.Pages.BeginCheckpoint(new HashSet<int>(), out _);
        PutKeys("b");
        long copied = _store.Pages.CopiedLeafBytes;
        PutKeys("c");
        Assert.That(Machine.CopiedLeafBytes, Is.EqualTo(copied).And.Positive);
    }

    /// <summary>A copied page would have to be written by the next checkpoint.</summary>
    [Test]
    public void DeleteRange_NothingThere_CopiesNoPage([Values("", "c")] string end)
    {
        PutKeys("a", "b", "c");
        _store.Apply(new DeleteRange("b", end));
        long created = _store.Pages.CreatedBytes;
        _store.Apply(new DeleteRange("b", end));
        Assert.That(_store.Pages.CreatedBytes, Is.EqualTo(created));
    }

    [Test]
    public void SmallDeletions_OfSeveralRequests_DoNotAddUpToALargeOne()
    {
        PutKeys("a", "b", "c", "d", "e", "f", "g", "h");
        Machine.PostponeFrom(3);
        _store.Apply(new Txn([], [new DeleteRange("a", "c")], []), new Txn([], [new DeleteRange("c", "e")], []));
        Assert.That(Machine.LargeDeletions.AreOpen, Is.False);
    }

    /// <summary>A replay has no other work that would free memory.</summary>
    [Test]
    public void ReplayDeletions_Finished_KeepsNoOldMemory()
    {
        PutKeys("a", "b", "c");
        _store.Pages.Epochs.Retire(NativeBlock.Allocate(64));
        DeleteAllPostponed();
        Assert.That(_store.Pages.Epochs.RetiredBytes, Is.Zero);

        // Replaced pages wait until two more states are published.
        Machine.PublishPart();
        Machine.PublishPart();
        Assert.That(_store.Pages.WaitingPages, Is.Zero);
    }

    [Test]
    public void Response_TooLargeAfterAPostponedRead_IsDroppedWithTheReadButTheWriteStays()
    {
        _store.Apply(new Put("a", new string('x', 100 * ResponseBytesMax)), new Put("b", "1"));
        Machine.PostponeFrom(2);
        var replace = new Put("a", "1") { PreviousKeyValue = true };
        _store.Apply(new Txn([], [new Model.Operation.Range("a", "c"), replace], []));
        Assert.That(_store.Error, Is.EqualTo(StoreError.AnswerTooLarge));
        Assert.That(_store.Late, Is.Null);
        Assert.That(Machine.LateReads.AreOpen, Is.False);
        Assert.That(_store.State.Revision.Value, Is.EqualTo(4));
    }

    /// <summary>A client of etcd may rely on every response having a header.</summary>
    [Test]
    public void Response_OfANestedTransaction_HasAnEmptyHeader()
    {
        _store.Apply(new Txn([], [new Txn([], [new Put("a", "1")], [])], []));
        byte[] operation = OnlyMessage(_store.Response.Written, TxnResponse.ResponsesField);
        Assert.That(OnlyMessage(OnlyMessage(operation, (int)OperationKind.Txn), 1), Is.Empty);
    }

    private static byte[] OnlyMessage(ReadOnlySpan<byte> outer, int field)
    {
        List<byte[]> messages = [];
        foreach (ReadOnlySpan<byte> message in new RepeatedMessages(outer, field))
        {
            messages.Add(message.ToArray());
        }

        return messages.Single();
    }

    private static byte[] EmptyBatch()
    {
        var batch = new BatchWriter();
        batch.Finish(0);
        return batch.Payload.ToArray();
    }

    private void PutKeys(params string[] keys) => _store.Apply(keys.Select(key => new Put(key, "1")));

    private void DeleteAllPostponed()
    {
        Machine.PostponeFrom(2);
        _store.Apply(new DeleteRange("a", "z"));
        Assert.That(Machine.LargeDeletions.AreOpen, Is.True);
        Assert.That(Machine.ReplayDeletions(versionsMax: 100).Before, Is.Null);
    }

    private sealed class Recorder : IBatchObserver
    {
        public List<(int Bytes, StoreState State)> Seen { get; } = [];

        public void Opened(StoreState state) => Seen.Clear();

        public void Applied(ReadOnlySpan<byte> batch, StoreState state) => Seen.Add((batch.Length, state));
    }
}
