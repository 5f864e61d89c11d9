using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Raft.Log;
using Keelson.Store.Log;

namespace Keelson.StoreServer.Replication;

/// <summary>Converts log records to Raft entries.</summary>
internal static class LogEntries
{
    /// <summary>The entries from <paramref name="first"/> on that are at these places.</summary>
    /// <param name="disk">Where the log is.</param>
    /// <param name="first">The first one's index.</param>
    /// <param name="places">One for each entry.</param>
    /// <param name="bytesMax">Limits the total size; the first entry is always read.</param>
    /// <exception cref="DiskException">The log no longer contains what was written.</exception>
    public static List<Entry> Read(IDisk disk, LogIndex first, IEnumerable<EntryLocation> places, int bytesMax)
    {
        var entries = new List<Entry>();
        LogReader? reader = null;
        long segment = 0;
        long bytes = 0;
        try
        {
            foreach (EntryLocation place in places)
            {
                if (reader is null || segment != place.Segment)
                {
                    reader?.Dispose();
                    segment = place.Segment;
                    reader = new LogReader(disk, segment);
                }

                Entry entry = Read(reader, place, new LogIndex(first.Value + entries.Count));
                bytes += entry.Bytes;
                if (entries.Count > 0 && bytes > bytesMax)
                {
                    break;
                }

                entries.Add(entry);
            }
        }
        finally
        {
            reader?.Dispose();
        }

        return entries;
    }

    /// <summary>A record of the log as an entry; its payload is copied.</summary>
    public static Entry ToEntry(EntryId id, bool isConfiguration, ReadOnlySpan<byte> payload) => new(
        id.Index,
        id.Term,
        isConfiguration ? EntryKind.Configuration : EntryKind.Normal,
        payload.ToArray());

    private static Entry Read(LogReader reader, EntryLocation place, LogIndex index)
    {
        if (!reader.TryRead(place.Offset, out LogRecordHeader header, out ReadOnlySpan<byte> record)
            || header.Kind != LogRecordKind.Entry || header.Index != index)
        {
            string name = LogSegmentName.Of(place.Segment);
            throw new DiskException(
                DiskError.Failed, $"{name} at {place.Offset}: expected entry {index}, found {reader.Fault}");
        }

        var id = new EntryId(header.Index, header.Term);
        return ToEntry(id, header.IsConfiguration, record[LogFormat.HeaderBytes..]);
    }
}
