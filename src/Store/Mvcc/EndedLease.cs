using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// An ended lease with many keys. Where they are interleaved with other keys, the tree gets their tombstones later:
/// between batches, or when such a key is changed. Until then readers consult <see cref="EndedLeases"/>.
/// </summary>
/// <remarks>
/// A key is identified by its index among the lease's keys in key order. The revision of each deletion is therefore
/// known before it is written.
/// </remarks>
internal sealed class EndedLease : ILiveSelection
{
    private readonly WorkingState _state;
    private readonly PageStore _pages;
    private readonly byte[] _prefix;
    private readonly long _othersBefore;
    private readonly bool[] _isWritten;

    /// <summary>
    /// Captures the keys that are attached now, and reserves a change revision for the deletion of each.
    /// </summary>
    public EndedLease(WorkingState state, PageStore pages, LeaseId id)
    {
        _state = state;
        _pages = pages;
        Id = id;
        Attachments = state.LeaseKeys.Root;
        (_prefix, byte[] end) = LeaseEntry.Attachments(id);
        _othersBefore = CountAttachments(_prefix);
        Count = (int)((end.Length == 0 ? Attachments.EntryCount : CountAttachments(end)) - _othersBefore);
        First = state.NextChanges(Count);
        _isWritten = new bool[Count];
    }

    public LeaseId Id { get; }

    /// <summary>The tree of attachments from before the lease ended.</summary>
    public TreeRoot Attachments { get; }

    public int Count { get; }

    /// <summary>The deletion of the first key.</summary>
    public ChangeRevision First { get; }

    public ChangeRevision DeletionOf(int index) => First with { Sub = First.Sub + index };

    public int IndexOf(ChangeRevision deletion) => deletion.Sub - First.Sub;

    /// <summary>The attachments of adjacent keys: the first one, and the end after the last one.</summary>
    public (byte[] Start, byte[] End) AttachmentsOf(int index, int count) =>
        (AttachmentAt(index), [.. AttachmentAt(index + count - 1), 0]);

    /// <summary>The deletion of one of the lease's keys.</summary>
    public ChangeRevision DeletionOf(ReadOnlySpan<byte> key) => DeletionOf(IndexFrom(key));

    /// <summary>Writes the tombstones of the lease's keys in an interval.</summary>
    public void Write(scoped KeyInterval interval)
    {
        (int index, int count) = IndexesIn(interval);
        Write(index, count);
    }

    /// <summary>Writes the tombstones of adjacent keys.</summary>
    public void Write(int index, int count)
    {
        Span<bool> isWritten = _isWritten.AsSpan(index, count);
        while (isWritten.IndexOf(false) is var start and >= 0)
        {
            isWritten = isWritten[start..];
            index += start;
            int run = isWritten.IndexOf(true) is var end and > 0 ? end : isWritten.Length;
            WriteRun(index, run);
            isWritten[..run].Fill(true);
        }
    }

    /// <summary>
    /// Leaves these keys to the caller: the tree has dropped them, and gets them back with their tombstones.
    /// </summary>
    public void Leave(int index, int count) => _isWritten.AsSpan(index, count).Fill(true);

    /// <inheritdoc cref="Leave(int, int)"/>
    public void Leave(scoped KeyInterval interval)
    {
        (int index, int count) = IndexesIn(interval);
        Leave(index, count);
    }

    /// <summary>The number of keys in an interval whose tombstones are neither written nor left to others.</summary>
    public int CountUnwritten(scoped KeyInterval interval)
    {
        (int index, int count) = IndexesIn(interval);
        return _isWritten.AsSpan(index, count).Count(false);
    }

    public bool Has(LeafPage leaf, int slot) =>
        EndedLeases.Has(Id, First.Main, VersionEntry.Read(leaf.Revision(slot), leaf.Payload(slot)));

    public bool TryAdvance(SeparatorBuffer position)
    {
        TreeCursor cursor = _state.Cursor;
        byte[] attachment = [.. _prefix, .. position.Key];
        bool found = cursor.Seek(Attachments, attachment, default);
        if (found && position.Revision != ChangeRevision.Last && cursor.CompareKey(attachment) == 0)
        {
            // The newest version of this key is before the position.
            found = cursor.Next();
        }

        if (found && cursor.Key.StartsWith(_prefix))
        {
            position.Set(cursor.Key.From(LeaseEntry.IdBytes), ChangeRevision.Last);
            return true;
        }

        return false;
    }

    private void WriteRun(int index, int count)
    {
        (byte[] start, byte[] end) = AttachmentsOf(index, count);
        var interval = new KeyInterval(start.AsSpan(LeaseEntry.IdBytes), end.AsSpan(LeaseEntry.IdBytes));
        Invariant.Require(_state.InsertTombstones(interval, DeletionOf(index), this) == count);
    }

    private (int Place, int Count) IndexesIn(scoped KeyInterval interval)
    {
        int from = IndexFrom(interval.Start);
        int to = interval.IsSingleKey ? IndexFrom([.. interval.Start, 0])
            : interval.ToEnd ? Count
            : IndexFrom(interval.End);
        return (from, to - from);
    }

    /// <summary>The index of the first key that is not before this one.</summary>
    private int IndexFrom(ReadOnlySpan<byte> key) => (int)(CountAttachments([.. _prefix, .. key]) - _othersBefore);

    private long CountAttachments(ReadOnlySpan<byte> end) =>
        TreeCounter.CountLive(_pages, Attachments, default, end, toEnd: false);

    private byte[] AttachmentAt(int index)
    {
        _state.Cursor.SeekIndex(Attachments, _othersBefore + index);
        return _state.Cursor.CopyKey();
    }
}
