using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Raft.Log;
using Keelson.Store.Log;

namespace Keelson.StoreServer.Replication;

/// <summary>Converts log records to Raft entries.</summary>
internal static class LogEntries
{
    /// <summary>The entries from <paramref name="first"/> on that are at these locations.</summary>
    /// <param name="disk">Where the log is.</param>
    /// <param name="first">The first entry's index.</param>
    /// <param name="locations">One location for each entry.</param>
    /// <param name="bytesMax">Limits the total size; the first entry is always read.</param>
    /// <exception cref="DiskException">The log no longer contains what was written.</exception>
    public static List<Entry> Read(IDisk disk, LogIndex first, IEnumerable<EntryLocation> locations, int bytesMax)
    {
        var entries = new List<Entry>();
        LogReader? reader = null;
        long segment = 0;
        long bytes = 0;
        try
        {
            foreach (EntryLocation location in locations)
            {
                if (reader is null || segment != location.Segment)
                {
                    reader?.Dispose();
                    segment = location.Segment;
                    reader = new LogReader(disk, segment);
                }

                Entry entry = Read(reader, location, new LogIndex(first.Value + entries.Count));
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

    private static Entry Read(LogReader reader, EntryLocation location, LogIndex index)
    {
        if (!reader.TryRead(location.Offset, out LogRecordHeader header, out ReadOnlySpan<byte> record)
            || header.Kind != LogRecordKind.Entry || header.Index != index)
        {
            string name = LogSegmentName.Of(location.Segment);
            var cause = new DiskException(
                DiskError.Failed, $"{name} at {location.Offset}: expected entry {index}, found {reader.Error}");
            throw new Store.UnreadableFileException(name, location.Offset, cause);
        }

        var id = new EntryId(header.Index, header.Term);
        return ToEntry(id, header.IsConfiguration, record[LogFormat.HeaderBytes..]);
    }
}
