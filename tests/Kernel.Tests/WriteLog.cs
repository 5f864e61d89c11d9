using System.Text;

namespace Keelson.Kernel.Tests;

/// <summary>
/// Replays what dm-log-writes has recorded. Linux describes the format in drivers/md/dm-log-writes.c, and the order in
/// Documentation/admin-guide/device-mapper/log-writes.rst: a write is logged once it is durable, which is just before
/// the flush that covers it, or at its own end if it has the FUA flag. A mark is logged at once.
/// </summary>
internal static class WriteLog
{
    public const long Magic = 0x6a736677736872;
    public const string EndMark = "dm-log-writes-end";

    [Flags]
    public enum EntryKinds : long
    {
        None = 0,
        Flush = 1,
        ForcedUnitAccess = 2,
        Discard = 4,
        Mark = 8,
    }

    /// <summary>
    /// Takes a disk through each state that a flush or a FUA write left, and stops there. A power cut would have left
    /// that state until the next one was complete, so it must have all that was marked until then.
    /// </summary>
    /// <param name="log">Its marks are numbers.</param>
    /// <param name="disk">As it was when the recording began. It ends as it was when the recording ended.</param>
    /// <returns>For each state, the highest of those marks.</returns>
    public static IEnumerable<long> Replay(Stream log, Stream disk)
    {
        long marked = 0;
        List<Entry> writes = [];
        foreach (Entry entry in Read(log))
        {
            if (entry.Mark is not (null or EndMark))
            {
                marked = Math.Max(marked, long.Parse(entry.Mark, CultureInfo.InvariantCulture));
            }

            if (entry.Data.Length > 0)
            {
                writes.Add(entry);
            }

            // A flush that covers no write leaves the same state.
            bool isDurable = (entry.Kinds & (EntryKinds.Flush | EntryKinds.ForcedUnitAccess)) != 0;
            if ((isDurable && writes.Count > 0) || entry.Mark == EndMark)
            {
                yield return marked;
                Apply(writes, disk);
                writes.Clear();
            }

            if (entry.Mark == EndMark)
            {
                yield break;
            }
        }

        throw new InvalidDataException($"expected the mark {EndMark}, but the log ends without it");
    }

    private static void Apply(List<Entry> writes, Stream disk)
    {
        foreach (Entry write in writes)
        {
            disk.Position = write.Offset;
            disk.Write(write.Data);
        }

        disk.Flush();
    }

    /// <summary>The header has a sector of its own. So has each entry, with its mark; its data follows.</summary>
    private static IEnumerable<Entry> Read(Stream log)
    {
        using var reader = new BinaryReader(log, Encoding.ASCII, leaveOpen: true);
        if (reader.ReadInt64() != Magic || reader.ReadInt64() != 1)
        {
            throw new InvalidDataException("expected a log of dm-log-writes in version 1");
        }

        long count = reader.ReadInt64();
        int sectorBytes = reader.ReadInt32();
        log.Position = sectorBytes;
        for (long index = 0; index < count; index++)
        {
            long dataStart = log.Position + sectorBytes;
            (long sector, long sectors) = (reader.ReadInt64(), reader.ReadInt64());
            (var kinds, long markBytes) = ((EntryKinds)reader.ReadInt64(), reader.ReadInt64());
            if (kinds.HasFlag(EntryKinds.Discard))
            {
                throw new InvalidDataException("expected a file system that is mounted without discards");
            }

            string? mark = kinds.HasFlag(EntryKinds.Mark) ? new string(reader.ReadChars((int)markBytes)) : null;
            byte[] data = new byte[sectors * sectorBytes];
            log.Position = dataStart;
            log.ReadExactly(data);
            yield return new Entry(kinds, sector * sectorBytes, data, mark);
        }
    }

    private sealed record Entry(EntryKinds Kinds, long Offset, byte[] Data, string? Mark);
}
