using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Handles deletions so large that they would block all other requests. The keys are gone at once, because the tree
/// drops whole subtrees. Their tombstones and old versions are written afterwards, in small steps between batches.
/// </summary>
/// <remarks>
/// <para>
/// Until then the tree has no old versions of these keys, and the history ends before the deletion. Reads of earlier
/// revisions use the state before it (<see cref="StoreState.Before"/>), and later changes wait in
/// <see cref="PendingHistory"/> until the history reaches them. In the end, tree and history are the same as after a
/// deletion in one step, so each member decides by itself what it postpones.
/// </para>
/// <para>
/// The keys of a lease may lie between others, which stay. There the tree keeps them, and readers know that the lease
/// has ended (<see cref="EndedLease"/>).
/// </para>
/// <para>
/// Example: revision 100 deletes a million keys, and revision 101 puts one of them again. Both complete within
/// milliseconds. A read at revision 99 finds the million keys, one at revision 101 finds one. A second later the
/// history has a million changes with revision 100, then the put. Only now watches get both.
/// </para>
/// </remarks>
internal sealed class LargeDeletions(PageStore pages, WorkingState state)
{
    /// <summary>Batches wait behind so many postponed deletions, since each pins the pages of its state.</summary>
    private const int OverdueMin = 256;

    /// <summary>One batch may bring many more.</summary>
    private const int OpenMax = 1024;

    /// <summary>
    /// A transaction may split a large deletion into this many parts; smaller parts are not postponed.
    /// </summary>
    private const int PartsMax = 128;

    /// <summary>The limit of memory for the changes that wait behind deletions.</summary>
    private const long PendingBytesMax = 64 << 20;

    private readonly TreeCursor _cursor = new(pages);
    private readonly Queue<LargeDeletion> _waiting = new();
    private readonly List<PagePin> _pins = [];
    private long _prepared;
    private long _writtenBytes;

    /// <summary>Deletions of fewer keys are not postponed, unless memory is short.</summary>
    public int KeysMin { get; set; } = int.MaxValue;

    /// <summary>Whether something is left to write. The owner then calls <see cref="Step"/> between batches.</summary>
    public bool AreOpen => state.Before is not null;

    /// <summary>The limit of <see cref="PageStore.HeldBytes"/>, which each further deletion raises.</summary>
    public long HeldBytesMax { get; set; } = long.MaxValue;

    /// <summary>
    /// Whether the open deletions must be written before the next batch, because only their end frees memory, or allows
    /// another one to be postponed.
    /// </summary>
    public bool AreOverdue => state.History.Pending.Bytes > PendingBytesMax || _pins.Count >= OverdueMin
        || (AreOfSeveralRequests && pages.HeldBytes > HeldBytesMax);

    /// <summary>The total bytes of pages and history that steps have put into memory. Any thread.</summary>
    public long WrittenBytes => Volatile.Read(ref _writtenBytes);

    /// <summary>
    /// Many smaller deletions that arrive together change as many leaves as a large one, and a batch cannot wait for a
    /// checkpoint. So they are postponed too while changed pages fill the cache, but leave places for large ones.
    /// </summary>
    private bool PostponesSmaller => KeysMin < int.MaxValue && pages.DirtyBytes > pages.Options.ResidentBytesMax
        && _pins.Count < OpenMax - OverdueMin;

    /// <summary>The first request keeps two states, its own and the published one; each later request one.</summary>
    private bool AreOfSeveralRequests => state.Before?.Before?.Before is not null;

    /// <summary>
    /// Called before a transaction that will delete these keys, perhaps after other changes. If they are many, reads of
    /// earlier revisions will need the state as it is now.
    /// </summary>
    public void Prepare(scoped KeyInterval interval)
    {
        _prepared += Count(interval);
        if (MayPostpone(_prepared) && state.Before?.Revision != state.Revision)
        {
            _pins.Add(state.BeginPending());
        }
    }

    /// <summary>Resets the count of prepared keys, which is per request.</summary>
    public void EndRequest() => _prepared = 0;

    /// <summary>Deletes the keys of an interval if they are many; false if nothing was done.</summary>
    public bool TryDelete(scoped KeyInterval interval, out long deleted)
    {
        deleted = Count(interval);
        bool isLarge = MayPostpone(Math.Max(deleted, _prepared)) && deleted > KeysMin / PartsMax;
        if (!isLarge || IsWithinKeyOf(interval))
        {
            return false;
        }

        deleted -= state.CountUnwritten(interval);
        if (deleted > 0)
        {
            _pins.Add(state.BeginPending());
            state.Detachments.Add(interval);
            Cut(state.Keys.Root, interval, state.NextChanges((int)deleted));
        }

        return true;
    }

    /// <summary>Deletes the keys of a lease if they are many; false if nothing was done.</summary>
    public bool TryDelete(LeaseId id, out long deleted)
    {
        deleted = 0;
        if (state.LeaseKeys.Root.LiveCount < KeysMin)
        {
            return false;
        }

        state.Detachments.Detach(id);
        (byte[] start, byte[] end) = LeaseEntry.Attachments(id);
        deleted = TreeCounter.CountLive(pages, state.LeaseKeys.Root, start, end, end.Length == 0);
        if (!MayPostpone(deleted))
        {
            return false;
        }

        _pins.Add(state.BeginPending());
        var lease = new EndedLease(state, pages, id);
        Delete(state.Keys.Root, lease, 0, lease.Count);
        state.LeaseKeys.Cut(start, end);
        return true;
    }

    private bool MayPostpone(long deleted) =>
        (deleted >= KeysMin || (deleted > KeysMin / PartsMax && PostponesSmaller))
        && _pins.Count < OpenMax && state.KeepsRequestStart;

    /// <summary>The number of keys to delete; 0 if there are too few in the whole tree.</summary>
    private long Count(scoped KeyInterval interval) => state.Keys.Root.LiveCount < KeysMin
        ? 0
        : TreeCounter.CountLive(pages, state.Keys.Root, interval.Start, interval.End, interval.ToEnd);

    /// <summary>
    /// Deletes adjacent keys of a lease. Where no other keys are between them, the tree drops them at once. Otherwise
    /// each half is tried, and what is small and mixed gets its tombstones later.
    /// </summary>
    private void Delete(TreeRoot before, EndedLease lease, int index, int count)
    {
        (byte[] start, byte[] end) = lease.AttachmentsOf(index, count);
        var interval = new KeyInterval(start.AsSpan(LeaseEntry.IdBytes), end.AsSpan(LeaseEntry.IdBytes));
        long all = TreeCounter.CountLive(pages, state.Keys.Root, interval.Start, interval.End, toEnd: false);
        if (all == count && !IsWithinKeyOf(interval))
        {
            lease.Leave(index, count);
            Cut(before, interval, lease.DeletionOf(index));
        }
        else if (count > KeysMin)
        {
            Delete(before, lease, index, count / 2);
            Delete(before, lease, index + (count / 2), count - (count / 2));
        }
        else
        {
            state.Add(lease);
            _waiting.Enqueue(
                new LargeDeletion(lease.Attachments, start, end, lease.DeletionOf(index)) { Lease = lease });
        }
    }

    private void Cut(TreeRoot before, scoped KeyInterval interval, ChangeRevision first)
    {
        ReadOnlySpan<byte> end = interval.ToEnd ? default : interval.End;
        _waiting.Enqueue(new LargeDeletion(before, interval.Start.ToArray(), end.ToArray(), first)
        {
            EndedBefore = state.LeaveTombstones(interval),
        });
        state.Keys.Cut(interval.Start, end);
    }

    /// <summary>
    /// Writes at most this many versions or changes. The caller publishes the state, and then calls
    /// <see cref="Release"/>.
    /// </summary>
    public void Step(int entriesMax)
    {
        long before = pages.CreatedBytes + state.EnteredBytes;
        WriteEntries(entriesMax);
        Volatile.Write(ref _writtenBytes, _writtenBytes + pages.CreatedBytes + state.EnteredBytes - before);
    }

    private void WriteEntries(int entriesMax)
    {
        PendingHistory pending = state.History.Pending;
        for (int left = entriesMax; left > 0;)
        {
            bool hasChange = pending.TryPeek(out HistoryFrame frame);
            if (_waiting.TryPeek(out LargeDeletion? deletion) && (!hasChange || frame.Revision > deletion.Next))
            {
                left -= Write(deletion, left);
            }
            else if (hasChange)
            {
                state.EnterHistory(frame);
                pending.Drop();
                left--;
            }
            else if (state.Detachments.AreOpen)
            {
                left -= state.Detachments.Step(left);
            }
            else
            {
                state.EndPending();
                return;
            }
        }
    }

    /// <summary>Frees what earlier revisions needed, once a whole state is published.</summary>
    public void Release()
    {
        if (!AreOpen)
        {
            _pins.ForEach(static pin => pin.Dispose());
            _pins.Clear();
        }
    }

    /// <summary>
    /// Whether only a part of a key's versions is written. Without the newer ones, which are in the tree now, the older
    /// ones would bring the key back.
    /// </summary>
    private bool IsWithinKeyOf(scoped KeyInterval interval) =>
        _waiting.TryPeek(out LargeDeletion? deletion) && deletion.IsWithinKey && interval.Contains(deletion.Key);

    /// <summary>
    /// Puts versions back into the tree, and a tombstone above each that was live. Returns the number of versions.
    /// </summary>
    private int Write(LargeDeletion deletion, int versionsMax)
    {
        Span<byte> payload = stackalloc byte[VersionEntry.PayloadBytesMax];
        int length = VersionEntry.DeletedBy(deletion.Next).WritePayload(payload);
        int written = 0;
        if (deletion.Lease is { } lease)
        {
            int index = lease.IndexOf(deletion.Next);
            lease.Write(index, Math.Min(versionsMax, lease.Count - index));
        }

        bool more = _cursor.Seek(deletion.Keys, deletion.Key, deletion.Revision) && deletion.Contains(_cursor.Key);
        while (more && written < versionsMax)
        {
            LeafPage leaf = _cursor.Page(out int from);
            int to = Math.Min(deletion.EndIn(leaf), from + Math.Min(leaf.Count, versionsMax - written));
            ChangeRevision first = deletion.Next;
            bool hasOthers = EnterTombstones(deletion, leaf, from..to);
            int live = deletion.Next.Sub - first.Sub;
            var next = new TreeEntry(default, deletion.Next, payload[..length], live: false);
            if (deletion.Lease is null && (hasOthers || !state.Keys.TryGraft(leaf, from..to, live, next)))
            {
                var tombstone = new TreeEntry(default, first, payload[..length], live: false);
                InsertEach(deletion, leaf, from..to, tombstone);
            }

            written += to - from;
            more = _cursor.MoveAfter(to - 1) && deletion.Contains(_cursor.Key);
        }

        if (more)
        {
            deletion.MoveTo(_cursor);
        }
        else
        {
            _waiting.Dequeue();
        }

        return written;
    }

    /// <summary>
    /// Adds the deletion of each live entry's key to the history. Returns whether there are others, which were deleted
    /// before with their leases.
    /// </summary>
    private bool EnterTombstones(LargeDeletion deletion, LeafPage leaf, Range slots)
    {
        bool hasOthers = false;
        for (int slot = slots.Start.Value; slot < slots.End.Value; slot++)
        {
            if (!leaf.Live(slot))
            {
                continue;
            }

            if (deletion.EndedLeaseOf(leaf, slot) is not null)
            {
                hasOthers = true;
                continue;
            }

            state.EnterTombstone(deletion.Next, deletion.KeyOf(leaf, slot));
            deletion.Next = deletion.Next with { Sub = deletion.Next.Sub + 1 };
        }

        return hasOthers;
    }

    /// <summary>The slow path, for keys that were put again since, or were deleted earlier with their lease.</summary>
    private void InsertEach(LargeDeletion deletion, LeafPage leaf, Range slots, scoped TreeEntry tombstone)
    {
        ChangeRevision next = tombstone.Revision;
        for (int slot = slots.Start.Value; slot < slots.End.Value; slot++)
        {
            TreeEntry entry = leaf.Entry(slot);
            byte[] key = new byte[entry.Key.Length];
            entry.Key.CopyTo(key);
            if (entry.Live && deletion.EndedLeaseOf(leaf, slot) is { } lease)
            {
                state.Keys.Insert(key, lease.DeletionOf(key), tombstone.Payload, live: false);
            }
            else if (entry.Live)
            {
                state.Keys.Insert(key, next, tombstone.Payload, live: false);
                next = next with { Sub = next.Sub + 1 };
            }

            state.Keys.Insert(key, entry.Revision, entry.Payload, live: false);
        }
    }
}
