using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Removes versions that a compaction made unreadable: all versions of a key but the newest at or below the compact
/// revision, and that one too if it is a tombstone below it. A tombstone at the compact revision stays, because a watch
/// may start there (etcd issues 18089 and 19179). Works in small steps between batches and never changes what a reader
/// sees.
/// </summary>
/// <remarks>
/// Example: key a has versions 3, 5 and 9, and the store is compacted at 7. Version 3 is removed. Version 5 stays,
/// since a read at revision 7 returns it. If version 5 is a tombstone, it is removed as well.
/// </remarks>
internal sealed class Trimmer(WorkingState state)
{
    private readonly ProtoBuffer _position = new();
    private long _trimmedTo = StoreState.NothingCompacted;
    private long _target = StoreState.NothingCompacted;
    private long _removedVersions;

    /// <summary>The number of versions removed since the start; any thread.</summary>
    public long RemovedVersions => Volatile.Read(ref _removedVersions);

    /// <summary>False if the tree has no compacted versions any more.</summary>
    public bool HasWork(long readableFrom) => _target != _trimmedTo || readableFrom > _trimmedTo;

    /// <summary>
    /// Visits at most <paramref name="entriesMax"/> entries; true if versions were removed, so that the caller
    /// publishes. Revisions from <paramref name="readableFrom"/> on stay readable. That is the compact revision, or a
    /// lower one that a long read still needs.
    /// </summary>
    public bool Step(long readableFrom, int entriesMax)
    {
        if (_target == _trimmedTo)
        {
            _target = readableFrom;
            _position.Clear();
        }

        int removed = 0;
        TreeCursor cursor = state.Cursor;
        bool more = cursor.SeekLeafWithDead(state.Keys.Root, _position.Written, ChangeRevision.Last);
        for (int visited = 0; more && visited < entriesMax; visited++)
        {
            int passed = PassLive(cursor);
            cursor.CopyKey(_position);
            removed += TrimKey(cursor, entriesMax - visited, out bool whole);
            if (!whole)
            {
                return removed > 0;
            }

            visited += passed;
            AppendZero();
            more = cursor.SeekLeafWithDead(state.Keys.Root, _position.Written, ChangeRevision.Last);
        }

        if (!more)
        {
            _trimmedTo = _target;
        }

        return removed > 0;
    }

    /// <summary>
    /// Moves on to a key that may have versions to remove. Most keys of a large store have only their live version, so
    /// the cursor passes them within the leaf, without a search for each. Returns how many it has passed.
    /// </summary>
    private static int PassLive(TreeCursor cursor)
    {
        LeafPage leaf = cursor.Page(out int first);
        int slot = first;
        while (slot < leaf.Count - 1 && leaf.Live(slot))
        {
            slot++;
        }

        if (slot > first)
        {
            cursor.MoveAfter(slot - 1);
        }

        return slot - first;
    }

    /// <summary>
    /// Trims the key at the cursor; <paramref name="whole"/> is false if there are versions left to remove.
    /// </summary>
    private int TrimKey(TreeCursor cursor, int versionsMax, out bool whole)
    {
        ReadOnlySpan<byte> key = _position.Written;
        whole = true;
        var bound = new ChangeRevision(_target, int.MaxValue);
        if (!cursor.Seek(state.Keys.Root, key, bound) || cursor.CompareKey(key) != 0)
        {
            return 0;
        }

        var kept = VersionEntry.Read(cursor.Revision, cursor.Payload);
        bool keepFirst = !kept.Tombstone || kept.Modified.Main == _target;
        int removed = 0;
        cursor.Next();
        while (cursor.Valid && cursor.CompareKey(key) == 0)
        {
            if (removed == versionsMax)
            {
                whole = false;
                return removed;
            }

            ChangeRevision revision = cursor.Revision;
            Remove(key, VersionEntry.Read(revision, cursor.Payload));
            removed++;
            cursor.Seek(state.Keys.Root, key, revision);
        }

        // The tombstone is removed last. Without it, an older version would be the newest one, and the key would exist
        // again.
        whole = keepFirst || removed < versionsMax;
        if (!keepFirst && whole)
        {
            Remove(key, kept);
            removed++;
        }

        return removed;
    }

    private void Remove(ReadOnlySpan<byte> key, VersionEntry entry)
    {
        state.Keys.Remove(key, entry.Modified);
        state.History.MarkDead(entry.Modified, entry.KeyValueBytes(key.Length));
        Volatile.Write(ref _removedVersions, _removedVersions + 1);
    }

    private void AppendZero()
    {
        _position.GetSpan(1)[0] = 0;
        _position.Advance(1);
    }
}
