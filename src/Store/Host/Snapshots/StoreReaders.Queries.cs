using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Indexes.Layout;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store.Host.Snapshots;

/// <summary>Reads for the indexes of the program that owns the store.</summary>
internal sealed partial class StoreReaders
{
    /// <summary>A walk over this many changes takes a few milliseconds.</summary>
    private const int RecentChangesMax = 1 << 16;

    /// <summary>A proof gives up after this many changes, since its caller cannot cancel it.</summary>
    private const int ProvedChangesMax = 1 << 18;

    private const int RowsExpectedMax = 64;

    /// <summary>Null for each key that did not exist at the revision.</summary>
    /// <param name="keysOnly">So many of the first keys are read without their values.</param>
    /// <exception cref="StoreException">Compacted, FutureRevision.</exception>
    public KeyValue?[] Get(Bytes[] keys, Revision revision, int keysOnly)
    {
        using StateRead read = Begin();
        ReadView view = ViewAt(read.View, revision);
        var found = new KeyValue?[keys.Length];
        for (int at = 0; at < keys.Length; at++)
        {
            read.Tools.Scope.Step();
            ReadOnlySpan<byte> key = keys[at].Span;
            if (read.Tools.Versions.TryGet(view, key, revision, out VersionEntry entry))
            {
                found[at] = entry.Copy(
                    key, at < keysOnly ? [] : entry.ValueIn(history.Read(entry.Modified), key.Length));
            }
        }

        return read.Complete(found);
    }

    /// <param name="query">With a revision and a limit.</param>
    /// <exception cref="StoreException">Compacted, FutureRevision.</exception>
    public (List<Bytes> Keys, bool HasMore) ListKeys(RangeQuery query)
    {
        using StateRead read = Begin();
        Revision revision = query.Revision!.Value;
        var interval = new KeyInterval(query.Keys.Start.Span, query.Keys.End.Span);
        VersionReader versions = read.Tools.Versions;
        versions.Begin(ViewAt(read.View, revision), interval, revision, query.IsDescending);
        List<Bytes> keys = [];
        while (versions.MoveNext(interval, out _))
        {
            if (keys.Count == query.Limit)
            {
                return read.Complete((keys, true));
            }

            byte[] key = new byte[versions.KeyLength];
            versions.CopyKey(key);
            keys.Add(key);
        }

        return read.Complete((keys, false));
    }

    /// <param name="range">Without the prefix of the moment's index.</param>
    /// <exception cref="StoreException">Compacted, FutureRevision.</exception>
    public StoredRows ReadRows(IndexLayout layout, QueryRange range, int limit, QueryMoment moment)
    {
        Bytes prefix = layout.EntriesOf(moment.Index.Number);
        KeyRange keys = range.Below(prefix).Keys;
        var interval = new KeyInterval(keys.Start.Span, keys.End.Span);
        using StateRead read = Begin();
        ReadView view = ViewAt(read.View, moment.Revision);
        VersionReader entries = read.Tools.Versions;
        entries.Begin(view, interval, moment.Revision, range.IsDescending);
        var rows = new List<QueryRow>(Math.Min(limit, RowsExpectedMax));
        while (entries.MoveNext(interval, out _))
        {
            if (rows.Count == limit)
            {
                return read.Complete(new StoredRows(rows, rows[^1].Entry));
            }

            byte[] stored = new byte[entries.KeyLength];
            entries.CopyKey(stored);
            var entry = new Bytes(stored.AsMemory(prefix.Length));
            Bytes name = IndexKeys.Split(entry).Name;
            ReadOnlySpan<byte> key = layout.ItemOf(name).Span;
            if (!read.Tools.Items.TryGet(view, key, moment.Revision, out VersionEntry item))
            {
                return read.Complete(new StoredRows(rows, Last: null, name));
            }

            rows.Add(new QueryRow(entry, item.Copy(key, item.ValueIn(history.Read(item.Modified), key.Length))));
        }

        return read.Complete(new StoredRows(rows, Last: null));
    }

    /// <summary>The keys that have changed between two revisions; null unless the changes are few and recent.</summary>
    public HashSet<Bytes>? FindRecentChanges(scoped KeyInterval interval, Revision after, Revision through)
    {
        using StateRead read = Begin();
        // The changes of a large deletion reach the history only after its revision is visible.
        if (read.State.Whole.Revision < through || !RecentChanges.TryFind(history, after, out RecentChanges changes)
            || changes.Count > RecentChangesMax)
        {
            return read.Complete<HashSet<Bytes>?>(null);
        }

        HashSet<Bytes> keys = [];
        while (changes.TryNext(through, out HistoryFrame change))
        {
            bool isRead = KeyValueView.TryRead(change.KeyValue, out KeyValueView changed);
            Invariant.Require(isRead);
            if (interval.Contains(changed.Key))
            {
                keys.Add(changed.Key.ToArray());
            }
        }

        return read.Complete(keys);
    }

    /// <summary>Whether the history has all changes between two revisions, and a proof accepts them.</summary>
    public bool Prove(IndexedChanges proof, Revision after, Revision through)
    {
        using StateRead read = Begin();
        if (read.State.Whole.Revision < through || !KeepsChangesAfter(after))
        {
            return read.Complete(false);
        }

        var changes = new HistoryCursor(history);
        changes.Seek(after.Next());
        for (int count = 0; changes.TryNext(through, out HistoryFrame change); count++)
        {
            bool isRead = KeyValueView.TryRead(change.KeyValue, out KeyValueView changed);
            Invariant.Require(isRead);
            if (count == ProvedChangesMax
                || !proof.TryAdd(change.Revision.Revision, changed.Key, changed.Value, change.IsTombstone))
            {
                return read.Complete(false);
            }

            read.Tools.Scope.Step();
        }

        // The cursor skips what a compaction has removed meanwhile.
        return read.Complete(proof.IsComplete && KeepsChangesAfter(after));
    }

    private bool KeepsChangesAfter(Revision revision) =>
        published() is var state && state.CompactRevision <= revision.Value && !(state.Skipped?.To > revision.Value);

    private static ReadView ViewAt(ReadView view, Revision revision) =>
        view.Resolve(revision, out _) is var error and not StoreError.None
            ? throw new StoreException(error)
            : view.At(revision);
}
