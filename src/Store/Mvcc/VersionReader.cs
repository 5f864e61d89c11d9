using Keelson.Base.Identity;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Finds versions in the tree. Readers use it inside an epoch pin on a published root, the owner on its working root.
/// One thread at a time; allocates nothing after construction.
/// </summary>
internal sealed class VersionReader(PageStore pages, ReadScope? scope = null)
{
    private readonly TreeCursor _cursor = new(pages);

    /// <summary>An older version lies ahead of a walk that goes backwards, so this cursor fetches it.</summary>
    private readonly TreeCursor _older = new(pages);

    private ChangeRevision _atMost;
    private EndedLeases? _ended;
    private bool _isNewest;
    private bool _isDescending;
    private bool _started;
    private long _renewals;

    /// <summary>The length of the key that <see cref="MoveNext"/> has found.</summary>
    public int KeyLength => _cursor.KeyLength;

    /// <summary>The key's newest version; false when there is none or it is a tombstone.</summary>
    public bool TryGetNewest(in ReadView view, ReadOnlySpan<byte> key, out VersionEntry entry) =>
        TryGet(view.Keys, key, ChangeRevision.Last, out entry) && view.Ended?.Have(entry) != true;

    /// <summary>The key's version as of <paramref name="revision"/>; false when it did not exist then.</summary>
    public bool TryGet(in ReadView view, ReadOnlySpan<byte> key, Revision revision, out VersionEntry entry) =>
        TryGet(view.Keys, key, revision, out entry) && view.Ended?.Have(entry) != true;

    /// <summary>The key's version in a tree that has all tombstones up to this revision.</summary>
    public bool TryGet(TreeRoot keys, ReadOnlySpan<byte> key, Revision revision, out VersionEntry entry) =>
        TryGet(keys, key, ChangeRevision.LastOf(revision), out entry);

    /// <summary>Starts a walk over the keys that exist at <paramref name="revision"/>.</summary>
    public void Begin(in ReadView view, scoped KeyInterval interval, Revision revision, bool isDescending = false)
    {
        _atMost = ChangeRevision.LastOf(revision);
        _isNewest = revision == view.Current;
        _ended = view.Ended;
        _isDescending = isDescending && !interval.IsSingleKey;
        _started = false;
        if (_isDescending)
        {
            _cursor.SeekEnd(view.Keys, interval.End, interval.ToEnd);
        }
        else
        {
            _cursor.Seek(view.Keys, interval.Start, ChangeRevision.Last);
        }
    }

    /// <summary>
    /// Moves to the next key and returns its version. The interval must be the one that the walk began with.
    /// </summary>
    public bool MoveNext(scoped KeyInterval interval, out VersionEntry entry)
    {
        if (_isDescending)
        {
            return MoveBack(interval.Start, out entry);
        }

        Step();
        if (_started)
        {
            _cursor.NextKey();
        }

        _started = true;
        for (; _cursor.Valid && IsInside(interval); Step())
        {
            if (_cursor.Revision > _atMost && !_cursor.SeekVersion(_atMost))
            {
                // The key had no version yet at that revision, and the cursor is already at the next key.
                continue;
            }

            entry = VersionEntry.Read(_cursor.Revision, _cursor.Payload);
            if (!entry.Tombstone && _ended?.Have(entry) != true)
            {
                return true;
            }

            if (entry.Tombstone && _isNewest)
            {
                _cursor.SkipDead();
            }
            else
            {
                _cursor.NextKey();
            }
        }

        entry = default;
        return false;
    }

    public void CopyKey(Span<byte> destination) => _cursor.CopyKey(destination);

    private bool MoveBack(scoped ReadOnlySpan<byte> start, out VersionEntry entry)
    {
        for (Step(); _isNewest ? _cursor.PreviousLive() : _cursor.PreviousKey(); Step())
        {
            if (_cursor.CompareKey(start) < 0)
            {
                break;
            }

            TreeCursor version = _cursor;
            if (_cursor.Revision > _atMost)
            {
                version = _older;
                version.MoveTo(_cursor);
                if (!version.SeekVersion(_atMost))
                {
                    continue;
                }
            }

            entry = VersionEntry.Read(version.Revision, version.Payload);
            if (!entry.Tombstone && _ended?.Have(entry) != true)
            {
                return true;
            }
        }

        entry = default;
        return false;
    }

    private void Step()
    {
        scope?.Step();
        if (scope is not null && scope.Renewals != _renewals)
        {
            _renewals = scope.Renewals;
            _cursor.Reload();
        }
    }

    private bool TryGet(TreeRoot keys, ReadOnlySpan<byte> key, ChangeRevision atMost, out VersionEntry entry)
    {
        if (_cursor.Seek(keys, key, atMost) && _cursor.CompareKey(key) == 0)
        {
            entry = VersionEntry.Read(_cursor.Revision, _cursor.Payload);
            return !entry.Tombstone;
        }

        entry = default;
        return false;
    }

    private bool IsInside(scoped KeyInterval interval)
    {
        if (interval.IsSingleKey)
        {
            return _cursor.CompareKey(interval.Start) == 0;
        }

        return interval.ToEnd || _cursor.CompareKey(interval.End) < 0;
    }
}
