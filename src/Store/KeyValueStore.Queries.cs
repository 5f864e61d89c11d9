using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Requests;

namespace Keelson.Store;

// The local reads of indexes. They give what Range would, without its messages and counts.
public sealed partial class KeyValueStore
{
    /// <summary>Null for each key that did not exist at the revision.</summary>
    /// <param name="keysOnly">So many of the first keys are read without their values.</param>
    /// <exception cref="StoreException">Compacted, FutureRevision.</exception>
    internal KeyValue?[] ReadKeys(Bytes[] keys, Revision revision, int keysOnly)
    {
        _meter.CountRange();
        try
        {
            return Engine.Readers.Get(keys, revision, keysOnly);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    /// <param name="query">With a revision and a limit.</param>
    /// <exception cref="StoreException">Compacted, FutureRevision.</exception>
    internal (List<Bytes> Keys, bool HasMore) ListKeys(RangeQuery query)
    {
        _meter.CountRange();
        try
        {
            return Engine.Readers.ListKeys(query);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    /// <summary>The keys that have changed between two revisions; null unless the changes are few and recent.</summary>
    internal HashSet<Bytes>? FindRecentChanges(KeyRange keys, Revision after, Revision through) =>
        Engine.Readers.FindRecentChanges(new KeyInterval(keys.Start.Span, keys.End.Span), after, through);
}
