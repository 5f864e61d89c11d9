using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Checks;
using Keelson.Store.Tree;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: a load leaves an embedded store no larger than it has to be.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LoadedStoreTests : IDisposable
{
    private const int Keys = 3000;
    private const int KeysAtOnce = 50;

    private static readonly StoreOptions Options = SimulatedEngine.Options with
    {
        Tuning = new EngineTuning
        {
            CheckpointRequests = Keys / 4,
            SparseTreeSegmentBytesMin = 16 << 10,
        }.ForEmbedded(),
    };

    private readonly SimulatedDisk _disk = new(new SeededRandom(1));
    private SteppedEngine _store;

    public LoadedStoreTests() => _store = new SteppedEngine(_disk);

    public void Dispose() => _store.Dispose();

    [Test]
    public void TreeFiles_OfAStoreAtRest_HaveLittleGarbage([Values] bool closes)
    {
        Load(Options);
        Assert.That(TreeFileBytes(), Is.GreaterThan(1.5 * LiveTreeBytes()), "the load has made garbage");

        if (closes)
        {
            _store.Stop();
        }
        else
        {
            _store.Step(100);
            _store.Clock.Advance(60_000);
            _store.Step(100);
        }

        Assert.That(TreeFileBytes(), Is.LessThan(1.1 * LiveTreeBytes()));
        _store.Dispose();
        _disk.Crash();
        RequireAllKeys();
    }

    [Test]
    public void TreeFiles_InAShortPauseBetweenWrites_AreNotRewritten()
    {
        Load(Options);
        long before = TreeFileBytes();

        _store.Step(100);

        Assert.That(TreeFileBytes(), Is.GreaterThanOrEqualTo(before));
    }

    [Test]
    public void Close_AfterAShortRun_DoesNotRewriteALargeTree()
    {
        Load(Options with { Tuning = Options.Tuning with { SparseTreeSegmentBytesMin = long.MaxValue } });
        _store.Stop();
        long before = TreeFileBytes();
        Assert.That(before, Is.GreaterThan(2 * LiveTreeBytes()), "the load has made garbage");

        _disk.Restart();
        // A tree is large if it needs more than one file.
        Open(Options with { Tuning = Options.Tuning with { TreeSegmentBytes = (int)LiveTreeBytes() / 2 } });
        _store.Execute(new Model.Operation.Put("one", "more"));
        _store.Stop();

        Assert.That(TreeFileBytes(), Is.InRange(0.7 * before, before + (16 << 10)));
    }

    [Test]
    public void Close_ThatMeetsADamagedLeaf_StillSavesTheWrites()
    {
        Load(Options with { Tuning = Options.Tuning with { SparseTreeSegmentBytesMin = long.MaxValue } });
        _store.Stop();
        _disk.Restart();
        TreeSegment segment = RootSlots.Read(_disk)[0].DecodeTreeSegments()[^1];
        _disk.FlipBit(segment.FileName, segment.Bytes - (segment.LiveBytes / 3), 0);
        Open(Options);
        _store.Execute(new Model.Operation.Put("one", "more"));

        _store.Stop();

        Assert.That(RootSlots.Read(_disk)[0].State.Revision.Value, Is.EqualTo(Keys + 2));
        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Not.Empty);
    }

    /// <summary>The keys come in a scattered order, as those of an index do.</summary>
    private static string KeyOf(int number) => $"key-{number * 7919 % Keys:d6}";

    private static string ValueOf(int number) => $"{number:d100}";

    private void Open(StoreOptions options) => (_store = new SteppedEngine(_disk)).Open(options);

    private void Load(StoreOptions options)
    {
        Open(options);
        foreach (int[] some in Enumerable.Range(0, Keys).Chunk(KeysAtOnce))
        {
            _store.Execute(some.Select(static number => new Model.Operation.Put(KeyOf(number), ValueOf(number))));
        }
    }

    private void RequireAllKeys()
    {
        Open(Options);
        Assert.That(_store.Engine.ReadAll(), Is.EqualTo(Enumerable.Range(0, Keys).ToDictionary(KeyOf, ValueOf)));
        _store.Stop();
        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Empty);
    }

    private long LiveTreeBytes() => RootSlots.Read(_disk)[0].DecodeTreeSegments().Sum(static each => each.LiveBytes);

    private long TreeFileBytes() =>
        _disk.List().Where(static name => name.StartsWith("tree-", StringComparison.Ordinal)).Sum(name =>
        {
            using IDiskFile file = _disk.Open(name, DiskOpenMode.Existing);
            return file.Length;
        });
}
