using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Store.Tree;

namespace Keelson.Store.Tests.Tree;

/// <summary>Plays the host's part for a checkpoint: it writes and syncs the pieces, and then completes it.</summary>
internal static class CheckpointHost
{
    public static PageAddress Write(TreeBench bench, IReadOnlySet<int>? relocate = null)
    {
        using TreeCheckpoint checkpoint = new(bench.Pages, [bench.Tree.Root], relocate);
        WriteAll(bench.Disk, checkpoint);
        return checkpoint.Complete()[0];
    }

    public static void WriteAll(SimulatedDisk disk, TreeCheckpoint checkpoint)
    {
        while (checkpoint.TryTake(out PageWrite write))
        {
            WriteOne(disk, write);
        }
    }

    public static void WriteOne(SimulatedDisk disk, PageWrite write)
    {
        if (write.Bytes.IsEmpty)
        {
            return;
        }

        using IDiskFile file =
            disk.Open(write.File, disk.List().Contains(write.File) ? DiskOpenMode.Existing : DiskOpenMode.New);
        file.Write(write.Offset, write.Bytes.Span);
        file.Sync();
        disk.Sync();
    }

    /// <summary>Creates a second page store that starts from the first one's last checkpoint.</summary>
    public static TreeBench Restart(TreeBench bench, PageAddress address, long residentBytesMax = long.MaxValue)
    {
        var next = new TreeBench(bench.Options.SplitBytes, bench.Disk, residentBytesMax, bench.Options.PatchShare);
        byte[] table = TreeSegment.Encode(bench.Pages.Segments);
        Assert.That(TreeSegment.TryDecode(table, out IReadOnlyList<TreeSegment> segments), Is.True);
        next.Pages.LoadSegments(segments);
        TreeRoot root = next.Pages.Load(address, bench.Tree.Root.LiveCount, bench.Tree.Root.EntryCount);
        next.Tree = new EditableTree(next.Pages, root);
        next.Model = bench.Model.Snapshot();
        return next;
    }

    /// <summary>The live bytes in the segment table must equal the bytes that the tree reaches.</summary>
    public static void CheckSegments(TreeBench bench)
    {
        using EpochPin pin = bench.Epochs.Enter();
        List<PageAddress> reached = bench.Tree.Root.IsEmpty ? [] : [.. Reached(bench.Pages, bench.Tree.Root.Frame)];
        Assert.That(
            bench.Pages.Segments.Where(static each => each.LiveBytes > 0).Select(each => (each.Number, each.LiveBytes)),
            Is.EquivalentTo(reached.GroupBy(static each => each.Segment)
                .Select(static segment => (segment.Key, segment.Sum(static each => (long)each.Length)))));
    }

    private static IEnumerable<PageAddress> Reached(PageStore pages, int frame)
    {
        if (pages.LevelOf(frame) == 0)
        {
            return [pages.AddressOf(frame)];
        }

        IEnumerable<PageAddress> below = Enumerable.Range(0, new InnerPage(pages.Page(frame)).Count)
            .SelectMany(child => Reached(pages, new InnerPage(pages.Page(frame)).Frame(child)));
        return below.Concat(
            pages.OriginOf(frame) is ParentOrigin { Records: [_, ..] records } ? records : [pages.AddressOf(frame)]);
    }
}
