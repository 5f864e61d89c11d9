using Keelson.Base.Codec;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Requests;
using Keelson.Store.Tests.Mvcc;
using Keelson.Store.Watch;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>Reads of a whole store of many times its caches. Memory is measured at each read of the disk.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LongReadTests : IDisposable
{
    private const int Keys = 10_000;
    private const long CacheBytes = 64 << 10;

    private static readonly string Value = new('v', 1000);
    private static readonly Model.Operation.Range All = new("0", "1");
    private static readonly Model.Operation.Range Sorted =
        All with { Order = Model.RangeOrder.Descend, Target = Model.RangeTarget.Create };

    private static readonly Model.Operation DeleteAll = new Model.Operation.DeleteRange("0", "1");
    private static readonly Model.Comparison HaveValue =
        new(Model.ComparisonResult.Equal, Model.ComparisonTarget.Value, "0")
        {
            RangeEnd = "1",
            Operand = Model.ComparisonTarget.Value,
            Value = Value,
        };

    private static readonly StoreOptions Small = SimulatedEngine.Options with
    {
        TreeCacheBytesMax = CacheBytes,
        ValueCacheBytesMax = 256 << 10,
        TailBytesMax = 4 << 10,
        Tuning = new EngineTuning { LargeRequestKeys = 100, HistorySegmentBytes = 1 << 20 }.ForEmbedded(),
    };

    private static readonly SimulatedDisk Filled = Fill();

    private static readonly TestCaseData[] Ranges =
    [
        new(All, Keys, Keys),
        new(All with { CountOnly = true, Revision = 11 }, 10, 0),
        new(All with { Limit = 1, Revision = Keys / 2 }, (Keys / 2) - 1, 1),
        new(All with { Order = Model.RangeOrder.Descend }, Keys, Keys),
        new(All with { Order = Model.RangeOrder.Ascend, Target = Model.RangeTarget.Value, Limit = 3 }, Keys, 3),
    ];

    private readonly SimulatedDisk _disk = Filled.Clone(new SeededRandom(1));
    private readonly ProtoBuffer _response = new();
    private SteppedEngine _store = null!;
    private Action? _atEachRead;
    private long _pageBytesMax;
    private long _blockBytesMax;
    private int _reads;

    public LongReadTests() => Start();

    public void Dispose() => _store.Dispose();

    [TestCaseSource(nameof(Ranges))]
    public void Range_TakesBoundedMemory(Model.Operation.Range range, int count, int returned)
    {
        _store.Engine.Readers.Measure(RangeRequest.Parse(ModelRequests.Encode(range)), out _);
        RangeResult result = Read(range);
        Assert.That((result.Count, result.KeyValues.Count), Is.EqualTo((count, returned)));
        AssertBounded();
    }

    [Test]
    public void Range_WhileOtherLongReadsEnd_TakesBoundedMemory()
    {
        _atEachRead = () => _store.Parts!.Pages.Pin(_store.Engine.State.Keys).Release(isShared: false);
        Read(All);
        AssertBounded();
    }

    [Test]
    public void Compare_TakesBoundedMemory([Values] bool isEarly)
    {
        var txn = new Model.Operation.Txn([HaveValue], [new Model.Operation.Put("held", "")], []);
        if (isEarly)
        {
            _store.Engine.Readers.CompareEarly(ModelRequests.Encode(txn));
        }
        else
        {
            _store.Execute(txn);
            Assert.That(_store.Engine.Readers.Get("held"u8), Is.Not.Null);
        }

        AssertBounded();
    }

    [Test]
    public void Watch_OfADeletionWithPreviousValues_KeepsOnlyItsEvents()
    {
        DeleteAndRestart();
        using WatchSubscription watch = _store.Engine.Watches.Open();
        watch.Create(new WatchRequest
        {
            Key = "0",
            RangeEnd = "1",
            StartRevision = _store.Engine.State.Revision,
            PreviousKeyValue = true,
        });
        _store.StepUntil(() => watch.TryTake(out WatchItem? item) && item is WatchItem.Events { Count: Keys });
        AssertBounded();
    }

    [Test]
    public void DeletedRange_IsListedAndDeletedAgain_WithoutReadingIt()
    {
        DeleteAndRestart();
        _store.Execute(DeleteAll);
        Assert.That(Read(All).Count, Is.Zero);
        Assert.That(_reads, Is.LessThan(20));
    }

    [Test]
    public void Range_WhoseKeysAreDeletedAndCompactedMeanwhile_HasThemAll()
    {
        string oldest = _store.Parts!.History.View.Segments[0].FileName;
        _atEachRead = () =>
        {
            if (_reads != 200)
            {
                return;
            }

            _store.Execute(DeleteAll, new Model.Operation.Put("later", ""));
            _store.Execute(new Model.Operation.Compact(_store.Engine.State.Revision.Value));
            _store.StepUntil(() => _store.Engine.State is { Before: null, Keys.EntryCount: 1 });
            _store.Step(100);
        };

        RangeResult result = Read(All);

        Assert.That(_store.Engine.State.Keys.EntryCount, Is.EqualTo(1));
        Assert.That(
            result.KeyValues.Select(static each => $"{each.Key}"), Is.EqualTo(Enumerable.Range(0, Keys).Select(KeyOf)));
        _store.StepUntil(() => _store.Parts.History.View.Segments[0].FileName != oldest);
    }

    [Test]
    public void SortedRange_WithALimit_GathersFewKeys()
    {
        _response.GiveUpAbove(4 << 10);
        RangeResult result = Read(Sorted with { Limit = 2 });
        Assert.That(
            result.KeyValues.Select(static each => $"{each.Key}"), Is.EqualTo([KeyOf(Keys - 1), KeyOf(Keys - 2)]));
    }

    [Test]
    public void SortedRange_AboveTheResponseLimit_StopsEarly()
    {
        _response.GiveUpAbove(4 << 10);
        byte[] request = ModelRequests.Encode(Sorted);
        _store.Engine.Range(RangeRequest.Parse(request), _response, out _);
        Assert.That(_response.IsOverflown, Is.True);
        Assert.That(_reads, Is.LessThan(20));
    }

    private static string KeyOf(int key) => $"{key:d5}{new string('k', 80)}";

    private static SimulatedDisk Fill()
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        using var store = new SteppedEngine(disk);
        store.Open(Small with { TreeCacheBytesMax = 16 << 20 });
        foreach (int[] keys in Enumerable.Range(0, Keys).Chunk(50))
        {
            store.Execute(keys.Select(static key => new Model.Operation.Put(KeyOf(key), Value)));
        }

        store.Stop();
        return disk;
    }

    private void DeleteAndRestart()
    {
        _store.Execute(DeleteAll);
        _store.StepUntil(() => _store.Engine.State.Before is null);
        _store.Stop();
        _store.Dispose();
        Start();
    }

    private void Start()
    {
        _disk.Faults = static _ => DiskFault.None;
        _store = new SteppedEngine(_disk);
        _store.Open(Small);
        (_pageBytesMax, _blockBytesMax, _reads) = (0, 0, 0);
        _disk.Faults = call =>
        {
            _pageBytesMax = Math.Max(_pageBytesMax, _store.Parts!.Pages.ResidentBytes);
            _blockBytesMax = Math.Max(_blockBytesMax, _store.Parts.Epochs.RetiredBytes);
            if (call.Kind == DiskCallKind.Read && NumberedFile.Matches(call.File, "tree-"))
            {
                _reads++;
                _atEachRead?.Invoke();
            }

            return DiskFault.None;
        };
    }

    private RangeResult Read(Model.Operation.Range range)
    {
        _store.Engine.Range(RangeRequest.Parse(ModelRequests.Encode(range)), _response, out var current);
        return ResponseDecoder.Range(_response.Written, current);
    }

    /// <summary>The index has 1 MB, and the values 11 MB. Evicted blocks are freed once they take 4 MiB.</summary>
    private void AssertBounded()
    {
        Assert.That(_reads, Is.GreaterThan(200));
        Assert.That(_pageBytesMax, Is.LessThan(2 * CacheBytes));
        Assert.That(_blockBytesMax, Is.LessThan(7 << 20));
    }
}
