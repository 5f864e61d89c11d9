using System.Buffers.Binary;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Store.Tree;

namespace Keelson.Store.Tests.Tree;

/// <summary>Goal: a tree whose leaves are stored as patches is the same tree, and no file that it needs goes.</summary>
public sealed class PatchedTreeTests
{
    [SeededProperty(MaxTest = 25)]
    public void Checkpoints_OfAnyKind_KeepTheTreeAndItsFiles(ulong seed)
    {
        var bench = new TreeBench(512, patchShare: 1);
        var script = new TreeScript(seed, bench);
        Edit(script, bench, 300);
        bool hadRecords = false;
        for (int round = 0; round < 14; round++)
        {
            Edit(script, bench, 1 + script.Draw(15));
            WriteWhileEditing(script, bench);
            PageAddress root = CheckpointHost.Write(bench);
            CheckpointHost.CheckSegments(bench);
            DeleteUnreached(bench);
            TreeBench next = CheckpointHost.Restart(bench, root, residentBytesMax: 1);
            next.Check();
            hadRecords |= next.Pages.HasRecords;
            if (script.Draw(5) == 0)
            {
                (bench, next) = (next, bench);
                script = new TreeScript(seed + (ulong)round + 1, bench);
            }

            next.Dispose();
        }

        Assert.That(hadRecords, Is.True);
        bench.Dispose();
        Assert.That((bench.Pages.ResidentBytes, bench.Pages.PatchBytes), Is.EqualTo((0, 0)));
    }

    [Test]
    public void RandomWrites_InATreeLargerThanTheCache_WriteLessThanHalf([Values] bool overwrites)
    {
        (long whole, bool hasRecords) = MeasureRandomWrites(cacheBytes: 1 << 20, overwrites);
        Assert.That(hasRecords, Is.False, "a tree that fits its cache keeps the first format");
        Assert.That(MeasureRandomWrites(cacheBytes: 200 << 10, overwrites).Bytes, Is.LessThan(whole / 2));
    }

    [Test]
    public void PatchedLeaf_ThatBecomesTheRoot_IsWrittenWhole()
    {
        using TreeBench bench = WithOnePatch(out _);
        var root = new InnerPage(bench.Pages.Page(bench.Tree.Root.Frame));
        int leaf = root.Frame(0);
        foreach (ModelTree.Position at in bench.Model.Entries.Select(static entry => entry.Key)
            .Skip((int)root.Child(0).EntryCount).Reverse().ToList())
        {
            bench.Remove(at);
        }

        bench.Pages.Freeze();
        Assert.That((bench.Tree.Root.Frame, bench.Pages.PatchOf(leaf).IsEmpty), Is.EqualTo((leaf, false)));

        using TreeBench next = CheckpointHost.Restart(bench, CheckpointHost.Write(bench));
        next.Check();
        CheckpointHost.CheckSegments(bench);
    }

    [Test]
    public void Leaf_WhoseImageIsDamaged_IsWrittenWhole()
    {
        using TreeBench bench = WithOnePatch(out _);
        PageAddress image = bench.Pages.AddressOf(new InnerPage(bench.Pages.Page(bench.Tree.Root.Frame)).Frame(0));
        bench.Insert([0, 2], new ChangeRevision(101, 0), [1]);
        bench.Pages.Freeze();
        Flip(bench, image, 40);

        using TreeBench next = CheckpointHost.Restart(bench, CheckpointHost.Write(bench));
        next.Check();
    }

    [Test]
    public void EarlierRecord_WithAnyByteChanged_IsDamageAtItsAddress()
    {
        using TreeBench bench = WithOnePatch(out PageAddress first);
        bench.Insert([0, 2], new ChangeRevision(101, 0), [1]);
        bench.Pages.Freeze();
        PageAddress second = CheckpointHost.Write(bench);
        for (int at = 0; at < first.Length; at++)
        {
            Flip(bench, first, at);
            Assert.That(
                () => CheckpointHost.Restart(bench, second),
                Throws.TypeOf<StoreDamageException>().With.Property("Offset").EqualTo(first.Offset));
            Flip(bench, first, at);
        }
    }

    /// <summary>A checksum proves only that these bytes were written.</summary>
    [SeededProperty(MaxTest = 300)]
    public void Record_OfAnyBytes_IsDamageOrAPageThatPassesItsCheck(ulong seed)
    {
        using TreeBench bench = WithOnePatch(out PageAddress address);
        var record = new byte[address.Length];
        using (IDiskFile file = bench.Disk.Open(PageAddress.FileName(address.Segment), DiskOpenMode.Existing))
        {
            file.Read(address.Offset, record);
        }

        var random = new SeededRandom(seed);
        record[random.Below(record.Length)] = (byte)random.Below(256);
        try
        {
            // A record that names itself makes the longest chain.
            SavedParent parent = ParentRecord.ReadChain(address, record, _ => record);
            Assert.That(PageCheck.Find(parent.Page, 1), Is.EqualTo(PageError.None));
        }
        catch (StoreDamageException damage)
        {
            Assert.That(damage.File, Does.StartWith("tree-"));
        }
    }

    /// <summary>A parent with two leaves, of which the first has a patch.</summary>
    private static TreeBench WithOnePatch(out PageAddress record)
    {
        var bench = new TreeBench(512, patchShare: 1);
        for (byte key = 0; key < 30; key++)
        {
            bench.Insert([(byte)(key * 7 % 30)], new ChangeRevision(1 + key, 0), new byte[12]);
        }

        bench.Pages.Freeze();
        CheckpointHost.Write(bench);
        bench.Insert([0, 1], new ChangeRevision(100, 0), [1]);
        bench.Pages.Freeze();
        record = CheckpointHost.Write(bench);
        Assert.That(bench.Pages.PatchBytes, Is.Positive);
        return bench;
    }

    /// <summary>12,000 keys in about 200 leaves, of which each checkpoint changes an eighth.</summary>
    private static (long Bytes, bool HasRecords) MeasureRandomWrites(long cacheBytes, bool overwrites)
    {
        const int keys = 12_000;
        using var bench = new TreeBench(2048, residentBytesMax: cacheBytes);
        var random = new SeededRandom(1);
        long[] revisions = [.. Enumerable.Range(1, keys)];
        Array.ForEach(revisions, each => bench.Tree.Insert(KeyOf(each - 1), new(each, 0), [1, 2, 3], live: true));
        long? loaded = null;
        for (long revision = keys + 1; revision <= keys + 1000; revision++)
        {
            if (revision % 25 == 1)
            {
                bench.Pages.Freeze();
                CheckpointHost.Write(bench);
                loaded ??= bench.Pages.Segments.Sum(static each => each.Bytes);
            }

            long key = overwrites ? random.Below(keys) : revision;
            bench.Tree.Insert(KeyOf(key), new(revision, 0), [1, 2, 3], live: true);
            if (overwrites)
            {
                bench.Tree.Remove(KeyOf(key), new(revisions[key], 0));
                revisions[key] = revision;
            }
        }

        return (bench.Pages.Segments.Sum(static each => each.Bytes) - loaded!.Value, bench.Pages.HasRecords);
    }

    private static byte[] KeyOf(long number)
    {
        var key = new byte[16];
        new SeededRandom((ulong)number).Fill(key);
        BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(12), (int)number);
        return key;
    }

    /// <summary>A checkpoint that may move some segments, and may be given up.</summary>
    private static void WriteWhileEditing(TreeScript script, TreeBench bench)
    {
        HashSet<int> relocate = [.. bench.Pages.Segments.Select(each => each.Number).Where(_ => script.Draw(6) == 0)];
        using var checkpoint = new TreeCheckpoint(bench.Pages, [bench.Tree.Root], relocate);
        while (checkpoint.TryTake(out PageWrite write))
        {
            CheckpointHost.WriteOne(bench.Disk, write);
            Edit(script, bench, script.Draw(2));
        }

        if (script.Draw(4) > 0)
        {
            checkpoint.Complete();
        }
    }

    private static void DeleteUnreached(TreeBench bench)
    {
        bench.Pages.Freeze();
        bench.Pages.Freeze();
        Array.ForEach([.. bench.Pages.Segments], segment => bench.Pages.TryForget(segment.Number));
        IEnumerable<string> named = bench.Pages.Segments.Select(static each => each.FileName);
        Array.ForEach([.. bench.Disk.List().Except(named)], bench.Disk.Delete);
    }

    private static void Edit(TreeScript script, TreeBench bench, int edits)
    {
        for (int edit = 0; edit < edits; edit++)
        {
            Action change = edits < 100 && script.Draw(400) == 0 ? script.Cut : script.Edit;
            change();
        }

        bench.Pages.Freeze();
        bench.Pages.Evict();
    }

    private static void Flip(TreeBench bench, PageAddress address, int at) =>
        bench.Disk.FlipBit(PageAddress.FileName(address.Segment), address.Offset + at, at % 8);
}
