using Keelson.Base.Identity;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Maintenance;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.Store.Tests.Mvcc;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>The order in which an apply loop does its work. The test itself runs the loop's steps.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ApplyLoopTests : IDisposable
{
    private const int Versions = 1_000;
    private const long Lease = 1;

    private readonly StoreParts _parts = StoreParts.Open(
        new SimulatedDisk(new SeededRandom(1)), new StoreOptions { LogSegmentBytes = 64 << 10 }, new SeededRandom(2));
    private readonly BatchPool _batches = new();
    private readonly ApplyLoop _apply;
    private long _lastIndex;
    private long _milliseconds;
    private bool _mayApply = true;
    private bool _areBatchesOwn = true;

    public ApplyLoopTests()
    {
        var events = new ApplyEvents(_parts.Pages, static _ => { }, static () => { }, static () => long.MaxValue)
        {
            CompleteLate = static (_, _) => Assert.Fail("nothing reads"),
            MayApply = () => _mayApply,
        };
        _apply = new ApplyLoop(_parts.Machine, _parts.State, _parts.Epochs, _batches, events)
        {
            DeletionStepVersions = 1,
        };
    }

    public void Dispose() => _parts.Dispose();

    /// <summary>
    /// Trimming once ran between any two batches, which then queued up behind a compaction of 300,000 revisions. A put
    /// took 0.8 s.
    /// </summary>
    [Test]
    public void Step_WhileTrimming_AppliesAllWaitingBatchesFirst()
    {
        for (int version = 0; version < Versions; version++)
        {
            Enqueue(new Model.Operation.Put("key", "value"));
        }

        Enqueue(new Model.Operation.Compact(Versions));
        while (_apply.State.CompactRevision != Versions)
        {
            _apply.Step();
        }

        Assert.That(_apply.Trimming.TrimmedTo, Is.LessThan(Versions), "there are too few versions for a second slice");
        LogIndex before = _apply.State.AppliedIndex;
        for (int batch = 0; batch < 10; batch++)
        {
            Enqueue(new Model.Operation.Put("other", "value"));
        }

        _apply.Step();
        Assert.That(_apply.State.AppliedIndex.Value, Is.EqualTo(before.Value + 10));
        Assert.That(_apply.Trimming.TrimmedTo, Is.LessThan(Versions));
        StepUntilAsleep();
        Assert.That(_apply.Trimming.TrimmedTo, Is.EqualTo(Versions));
    }

    /// <summary>One request that deleted a million keys once held all others for a second.</summary>
    [TestCaseSource(nameof(Deletions))]
    public void Step_WithALargeDeletion_AppliesOthersBeforeItIsWritten(Model.Operation[] batch)
    {
        const int keys = 50;
        _parts.Machine.LargeDeletions.KeysMin = keys;
        Enqueue(new Model.Operation.LeaseGrant(Lease, 100));
        for (int key = 0; key < keys; key++)
        {
            Enqueue(new Model.Operation.Put($"key-{key:d2}", "value") { Lease = Lease });
        }

        StepUntilAsleep();
        Enqueue(batch);
        Enqueue(new Model.Operation.Put("other", "value"));
        _apply.Step();
        Assert.That(_apply.State.Keys.LiveCount, Is.EqualTo(1));
        Assert.That(_apply.State.Revision.Value, Is.GreaterThan(keys + 2));
        Assert.That(_apply.State.Whole.Revision.Value, Is.EqualTo(keys + 1));
        Assert.That(_apply.IsIdle, Is.False);
        int steps = 1;
        for (; _apply.Step() == TimeSpan.Zero; steps++)
        {
        }

        Assert.That(steps, Is.GreaterThan(keys));
        Assert.That(_apply.State.Whole, Is.SameAs(_apply.State));
        Assert.That(_apply.State.Keys.EntryCount, Is.GreaterThan(2 * keys));
    }

    [Test]
    public void Step_WhileACheckpointIsOverdue_AppliesOnlyOwnBatches([Values] bool isOwn)
    {
        (_mayApply, _areBatchesOwn) = (false, isOwn);
        Enqueue(new Model.Operation.Put("key", "value"));
        Assert.That(_apply.WaitsForCheckpoint, Is.EqualTo(!isOwn));
        StepUntilAsleep();
        Assert.That(_apply.State.Keys.LiveCount, Is.EqualTo(isOwn ? 1 : 0));

        _mayApply = true;
        StepUntilAsleep();
        Assert.That(_apply.State.Keys.LiveCount, Is.EqualTo(1));
    }

    // Goal: 64 batches in flight do not change 10,000 leaves each.
    [Test]
    public void Step_WithABacklogOfExpiredLeases_LetsOwnBatchesWaitToo()
    {
        const int keysPerLease = 500;
        const int leasesPerBatch = LeaseApplier.ExpiredKeysPerBatchMax / keysPerLease;
        for (int lease = 1; lease <= leasesPerBatch + 1; lease++)
        {
            Enqueue(new Model.Operation.LeaseGrant(lease, 1));
            Enqueue([.. Enumerable.Range(0, keysPerLease)
                .Select(key => new Model.Operation.Put($"{key}-{lease}", "") { Lease = lease })]);
        }

        (_mayApply, _milliseconds) = (false, 60_000);
        Enqueue();
        Enqueue();
        StepUntilAsleep();
        Assert.That(_parts.Machine.ExpiredLeases, Is.EqualTo(leasesPerBatch));

        _mayApply = true;
        StepUntilAsleep();
        Assert.That(_apply.State.Keys.LiveCount, Is.Zero);
    }

    [Test]
    public void Step_WhenNoMoreDeletionsCanBePostponed_WritesThemBeforeTheNextBatch()
    {
        _parts.Machine.LargeDeletions.KeysMin = 1;
        string[] keys = [.. Enumerable.Range(0, 256).Select(static key => $"{key:d3}")];
        Enqueue([.. keys.Select(static key => new Model.Operation.Put(key, ""))]);
        Enqueue([.. keys.Select(static key => new Model.Operation.DeleteRange(key, key + "!"))]);
        Enqueue(new Model.Operation.Put("other", "value"));
        while (_apply.State.AppliedIndex.Value < _lastIndex)
        {
            _apply.Step();
        }

        Assert.That(_apply.State.Before, Is.Null);
    }

    [Test]
    public void Step_TrimmingAmongLiveKeys_CountsThoseThatItPasses()
    {
        FillAndCheckpoint();
        Enqueue(new Model.Operation.Compact(_apply.State.Revision.Value));
        _apply.Step();
        Assert.That(_parts.Machine.Trimmer.RemovedVersions, Is.InRange(1, 5), "a slice passes about 128 keys");
    }

    [Test]
    public void CopiedLeafBytes_OfWorkBetweenBatches_AreNotCounted([Values] bool isTrimming)
    {
        _parts.Machine.LargeDeletions.KeysMin = 50;
        FillAndCheckpoint();
        Enqueue(isTrimming
            ? new Model.Operation.Compact(_apply.State.Revision.Value)
            : new Model.Operation.LeaseRevoke(Lease));
        StepUntilAsleep();
        long before = _parts.Machine.CopiedLeafBytes;
        Enqueue(new Model.Operation.Put("key-9999", "in the last leaf"));
        StepUntilAsleep();
        Assert.That(
            _parts.Machine.CopiedLeafBytes, Is.GreaterThan(before).And.LessThan(_parts.Pages.CopiedLeafBytes / 5));
    }

    private static IEnumerable<TestCaseData<Model.Operation[]>> Deletions()
    {
        var put = new Model.Operation.Put("other", "value");
        var interval = new Model.Operation.DeleteRange("key-", "key.");
        var lease = new Model.Operation.LeaseRevoke(Lease);
        yield return new([interval]) { TestName = "{m}(interval)" };
        yield return new([put, interval]) { TestName = "{m}(interval after another request)" };
        yield return new([new Model.Operation.Txn([], [put, interval], [])]) { TestName = "{m}(transaction)" };
        var half = new Model.Operation.DeleteRange("key-", "key-25");
        var rest = new Model.Operation.DeleteRange("key-25", "key.");
        yield return new([new Model.Operation.Txn([], [half, rest], [])]) { TestName = "{m}(transaction of parts)" };
        yield return new([lease]) { TestName = "{m}(lease)" };
        yield return new([put, lease]) { TestName = "{m}(lease after another request)" };
    }

    /// <summary>Except in the last leaves, every fiftieth key gets a second version, with the lease.</summary>
    private void FillAndCheckpoint()
    {
        static Model.Operation.Put Put(int key) => new($"key-{key:d4}", "value");
        Enqueue(new Model.Operation.LeaseGrant(Lease, 100));
        foreach (int[] keys in Enumerable.Range(0, 6000).Chunk(500))
        {
            Enqueue([.. keys.Select(Put)]);
        }

        Enqueue([.. Enumerable.Range(0, 100).Select(static key => Put(50 * key) with { Lease = Lease })]);
        StepUntilAsleep();
        var checkpointer = new Checkpointer(_parts, static () => { });
        checkpointer.Write(checkpointer.Begin(_apply.State, new HashSet<int>()));
    }

    private void StepUntilAsleep()
    {
        while (_apply.Step() == TimeSpan.Zero)
        {
        }
    }

    private void Enqueue(params Model.Operation[] operations)
    {
        Batch batch = _batches.Rent();
        foreach (Model.Operation operation in operations)
        {
            batch.Writer.Add(ModelRequests.KindOf(operation), ModelRequests.Encode(operation));
        }

        batch.Writer.Finish(_milliseconds);
        batch.Index = new LogIndex(++_lastIndex);
        batch.Term = new Term(1);
        if (_areBatchesOwn)
        {
            _apply.Expect(batch);
        }

        _apply.Enqueue(batch);
    }
}
