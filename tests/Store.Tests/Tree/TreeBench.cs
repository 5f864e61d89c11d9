using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Simulation.Disk;
using Keelson.Simulation;
using Keelson.Store.Tree;

namespace Keelson.Store.Tests.Tree;

/// <summary>A page store with one tree and its model, and checks that compare them.</summary>
internal sealed class TreeBench : IDisposable
{
    public TreeBench(
        int splitBytes = 128,
        SimulatedDisk? disk = null,
        long residentBytesMax = long.MaxValue,
        double? patchShare = null)
    {
        Disk = disk ?? new SimulatedDisk(new SeededRandom(1));
        Options = new PageStoreOptions
        {
            SplitBytes = splitBytes,
            ResidentBytesMax = residentBytesMax,
            SegmentBytesMax = 16 * 1024,
            PieceBytesMax = 1024,
            PieceVisitsMax = 16,
            PatchShare = patchShare,
            ChainLengthMax = 3,
            PoisonFreed = true,
        };
        Pages = new PageStore(Options, Epochs, Disk);
        Tree = new EditableTree(Pages, TreeRoot.Empty);
    }

    public SimulatedDisk Disk { get; }

    public PageStoreOptions Options { get; }

    public EpochGate Epochs { get; } = new();

    public PageStore Pages { get; }

    public EditableTree Tree { get; set; }

    public ModelTree Model { get; set; } = new();

    public void Dispose()
    {
        Pages.Dispose();
        Epochs.Dispose();
    }

    public void Insert(byte[] key, ChangeRevision revision, byte[] payload, bool live = true)
    {
        Tree.Insert(key, revision, payload, live);
        Model.Insert(new ModelTree.Position(key, revision), new ModelTree.Value(payload, live));
    }

    public void InsertVersion(byte[] key, ChangeRevision revision, byte[] payload, bool live = true)
    {
        ModelTree.Position? newest = Model.NewestOf(key);
        Assert.That(Finds(key, newest), Is.True, "the tree finds the newest version");
        Assert.That(Model.IsNewest(key, revision), Is.True, "the new version is the newest");
        if (revision.Main % 2 == 0)
        {
            Tree.InsertFound(key, revision, payload, live);
        }
        else
        {
            Tree.InsertVersion(key, revision, payload, live);
        }

        Model.InsertVersion(new ModelTree.Position(key, revision), new ModelTree.Value(payload, live));
    }

    /// <summary>
    /// Adds a version to all keys of an interval that have a live one; an empty end is that of the tree.
    /// </summary>
    public void InsertAboveLive(byte[] start, byte[] end, ChangeRevision first, byte[] payload)
    {
        List<ModelTree.Position> live = [.. Model.Entries
            .Where(entry => entry.Value.Live && IsBetween(entry.Key.Key, start, end)).Select(entry => entry.Key)];
        Assert.That(Tree.InsertAboveLive(start, end, first, payload), Is.EqualTo(live.Count));
        int sub = first.Sub;
        foreach (ModelTree.Position at in live)
        {
            var revision = new ChangeRevision(first.Main, sub++);
            Model.InsertVersion(new ModelTree.Position(at.Key, revision), new ModelTree.Value(payload, Live: false));
        }
    }

    /// <summary>Removes the keys of an interval; an empty end is that of the tree.</summary>
    public void Cut(byte[] start, byte[] end)
    {
        Tree.Cut(start, end);
        Model.Entries.Select(static entry => entry.Key).Where(at => IsBetween(at.Key, start, end)).ToList()
            .ForEach(at => Model.Remove(at));
    }

    private static bool IsBetween(byte[] key, byte[] start, byte[] end) =>
        key.AsSpan().SequenceCompareTo(start) >= 0 && (end.Length == 0 || key.AsSpan().SequenceCompareTo(end) < 0);

    public void Remove(ModelTree.Position at)
    {
        Assert.That(Tree.Remove(at.Key, at.Revision), Is.EqualTo(Model.Remove(at)));
    }

    private bool Finds(byte[] key, ModelTree.Position? newest)
    {
        using EpochPin pin = Epochs.Enter();
        bool found =
            Tree.TryFindNewest(key, inserts: true, out ChangeRevision revision, out ReadOnlySpan<byte> payload);
        return newest is null
            ? !found
            : found && revision == newest.Revision && payload.SequenceEqual(Model.PayloadAt(newest));
    }

    public void Check() => Check(Tree.Root, Model);

    /// <summary>Compares the tree with the model, and verifies every rule of its pages.</summary>
    public void Check(TreeRoot root, ModelTree model)
    {
        using EpochPin pin = Epochs.Enter();
        TreeReport report = TreeVerifier.Verify(Pages, root);
        Assert.That(report.Errors, Is.Empty);
        Assert.That(root.EntryCount, Is.EqualTo(model.Count));
        Assert.That(root.LiveCount, Is.EqualTo(model.Entries.Count(entry => entry.Value.Live)));
        var cursor = new TreeCursor(Pages);
        bool more = cursor.SeekFirst(root);
        ModelTree.Position? before = null;
        foreach ((ModelTree.Position at, ModelTree.Value value) in model.Entries)
        {
            Assert.That(more, Is.True);
            CheckEntry(cursor, at, value);
            Assert.That(cursor.SameKey, Is.EqualTo(before is not null && before.Key.AsSpan().SequenceEqual(at.Key)));
            before = at;
            more = cursor.Next();
        }

        Assert.That(more, Is.False);
        Assert.That(cursor.Valid, Is.False);
    }

    public static void CheckEntry(TreeCursor cursor, ModelTree.Position at, ModelTree.Value value)
    {
        // Plain comparisons, because a constraint object per entry would take most of the test's time.
        bool same = cursor.CompareKey(at.Key) == 0
            && cursor.Revision == at.Revision
            && cursor.Live == value.Live
            && cursor.Payload.SequenceEqual(value.Payload);
        if (!same)
        {
            Assert.Fail($"expected {at}, found {KeyOf(cursor)}@{cursor.Revision}");
        }
    }

    public static string KeyOf(TreeCursor cursor)
    {
        var key = new byte[cursor.KeyLength];
        cursor.CopyKey(key);
        return Convert.ToHexString(key);
    }
}
