using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.History;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Order;
using Keelson.Store.Log;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Scrubbing;

/// <summary>
/// Reads once what a running store needs on its disk, past all caches: both roots, their pages and history, and the log
/// that is retained. It runs in pieces on the maintenance thread, so no file is deleted or recycled during a piece.
/// </summary>
/// <param name="roots">Returns the current roots, the newest first.</param>
internal sealed class ScrubPass(IDisk disk, Func<IReadOnlyList<RootRecord>> roots, SegmentMaintenance log)
{
    /// <summary>An item which says that the pass waits for another thread.</summary>
    public const int Waits = -1;

    private const int OpenTreeFilesMax = 16;

    private readonly UncachedDisk _disk = new(disk);

    /// <summary>
    /// The tree files of the roots that are being walked, which should outlive those roots: pages that are still live
    /// are found through pages that have been replaced since.
    /// </summary>
    public IReadOnlyList<string> WalkedFiles { get; private set; } = [];

    /// <summary>Each item is a piece that was read, in bytes, or <see cref="Waits"/>.</summary>
    /// <exception cref="StoreDamageException">The first damage, which ends the pass.</exception>
    public IEnumerable<int> Run() => CheckRoots().Concat(CheckTrees()).Concat(CheckHistory()).Concat(CheckLog());

    private IEnumerable<int> CheckRoots()
    {
        // One piece, because a checkpoint between two would overwrite a slot.
        yield return roots().Sum(root =>
        {
            string name = RootSlots.FileName(root.Sequence);
            using IDiskFile file = _disk.Open(name, DiskOpenMode.Existing);
            var bytes = new byte[Math.Min(file.Length, RootLayout.HeaderBytes + (long)RootLayout.BodyBytesMax)];
            return RootRecord.TryDecode(bytes.AsMemory(0, file.Read(0, bytes)))?.Sequence == root.Sequence
                ? bytes.Length
                : throw new StoreDamageException(name, 0, $"root {root.Sequence} with its checksum", "other bytes");
        });
    }

    private IEnumerable<int> CheckTrees()
    {
        WalkedFiles = [.. roots().SelectMany(static root => root.DecodeTreeSegments()).Select(each => each.FileName)];
        var pending =
            new Stack<PageAddress>(roots().SelectMany(static root => root.Trees).Select(tree => tree.Address));
        HashSet<PageAddress> inner = [];
        using var files = new OpenFiles<int>(
            OpenTreeFilesMax,
            static number => (ulong)number,
            number => _disk.Open(PageAddress.FileName(number), DiskOpenMode.Existing));
        while (pending.TryPop(out PageAddress address))
        {
            // The two roots share most of their subtrees.
            if (address.IsNone || inner.Contains(address))
            {
                continue;
            }

            if (ReadPage(files, address, out int bytes) is { } page && PageLayout.Level(page) > 0)
            {
                inner.Add(address);
                for (int child = PageLayout.Count(page) - 1; child >= 0; child--)
                {
                    pending.Push(InnerDiskPage.Address(InnerDiskPage.Slot(page, child)));
                }
            }

            yield return bytes;
        }

        WalkedFiles = [];
    }

    /// <summary>Null if the page is unreadable and its file is no longer needed, as after a low disk took it.</summary>
    /// <param name="bytes">How many were read for it.</param>
    private byte[]? ReadPage(OpenFiles<int> files, PageAddress address, out int bytes)
    {
        bytes = address.Length;
        try
        {
            byte[] page = ReadChecked(files, address);
            if (!ParentRecord.IsRecord(page))
            {
                PageStore.CheckLayout(address, Frame.LevelUnknown, page);
                return page;
            }

            SavedParent parent = ParentRecord.ReadChain(address, page, earlier => ReadChecked(files, earlier));
            bytes = parent.Records.Sum(static record => record.Length);
            return parent.Page;
        }
        catch (StoreDamageException damage) when (!IsNeeded(damage.File))
        {
            return null;
        }
    }

    private static byte[] ReadChecked(OpenFiles<int> files, PageAddress address)
    {
        var bytes = new byte[address.Length];
        PageStore.CheckBytes(address, bytes.AsSpan(0, files.Read(address.Segment, address.Offset, bytes)));
        return bytes;
    }

    private IEnumerable<int> CheckHistory()
    {
        HashSet<ulong> done = [];
        foreach (HistoryState state in roots().Select(static root => root.DecodeHistory()))
        {
            foreach (SegmentState segment in state.Segments.Where(each => done.Add(each.Id) && IsNeeded(each.FileName)))
            {
                byte[]? openIndex = segment == state.Segments[^1] ? state.OpenIndex : null;
                foreach (int bytes in new HistoryScrub(segment).Run(_disk, openIndex))
                {
                    yield return bytes;
                }
            }
        }
    }

    private IEnumerable<int> CheckLog()
    {
        log.RequestOutline();
        while (log.Outline is null)
        {
            yield return Waits;
        }

        (IReadOnlyList<LogSegment> segments, SequenceNumber durable, _) = log.Outline;
        for (int position = 0; position < segments.Count; position++)
        {
            long next = position + 1 < segments.Count ? segments[position + 1].First.Value : long.MaxValue;
            foreach (int bytes in CheckRecords(segments[position], Math.Min(next - 1, durable.Value)))
            {
                yield return bytes;
            }
        }
    }

    private IEnumerable<int> CheckRecords(LogSegment segment, long last)
    {
        if (segment.Number < log.FirstSegment)
        {
            yield break;
        }

        using var reader = new LogReader(_disk, segment.Number);
        if (reader.Length < segment.Bytes)
        {
            // Even if no record is missing, a start after a crash could not know that.
            throw new StoreDamageException(
                segment.Name, reader.Length, $"a segment of {segment.Bytes} bytes", $"{reader.Length} bytes");
        }

        int offset = 0;
        for (long sequence = segment.First.Value; sequence <= last && segment.Number >= log.FirstSegment; sequence++)
        {
            bool isRead = reader.TryRead(offset, out LogRecordHeader header, out _);
            if (!isRead || header.Sequence.Value != sequence)
            {
                string found = isRead ? $"record {header.Sequence}" : reader.Error;
                throw new StoreDamageException(segment.Name, offset, $"record {sequence}", found);
            }

            yield return header.NextOffset(offset) - offset;
            offset = header.NextOffset(offset);
        }
    }

    private bool IsNeeded(string file) => roots().Any(root => root.FileNames().Contains(file));
}
