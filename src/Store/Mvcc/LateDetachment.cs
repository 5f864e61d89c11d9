using Keelson.Base.Identity;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>Detaches the keys of one large deletion from their leases (<see cref="LateDetachments"/>).</summary>
/// <param name="pages">The pages of its trees.</param>
/// <param name="interval">The deleted keys. If one exists again, its new lease was detached from the old ones.</param>
internal sealed class LateDetachment(WorkingState state, PageStore pages, scoped KeyInterval interval)
{
    private readonly byte[] _start = interval.Start.ToArray();
    private readonly byte[] _end = interval.ToEnd ? [] : interval.End.ToArray();
    private readonly HashSet<LeaseId> _detached = [];
    private byte[] _position = [];

    /// <summary>Whether everything is detached.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Detaches the deleted keys of one lease.</summary>
    public void Detach(LeaseId id)
    {
        if (!_detached.Add(id))
        {
            return;
        }

        (byte[] lease, byte[] next) = LeaseEntry.Attachments(id);
        byte[] start = [.. lease, .. _start];
        byte[] end = _end.Length == 0 ? next : [.. lease, .. _end];
        if (start.AsSpan().SequenceCompareTo(_position) < 0)
        {
            start = _position;
        }

        if (state.Cursor.Seek(state.LeaseKeys.Root, start, default)
            && (end.Length == 0 || state.Cursor.CompareKey(end) < 0))
        {
            state.LeaseKeys.Cut(start, end);
        }
    }

    /// <summary>Examines the next attachments, in lease order, and returns their number.</summary>
    public int Step(int attachmentsMax)
    {
        TreeRoot all = state.LeaseKeys.Root;
        long left = TreeCounter.CountEntries(pages, all, _position, default, toEnd: true);
        IsDone = left <= attachmentsMax;
        byte[] end = IsDone ? [] : AttachmentAt(all, all.EntryCount - left + attachmentsMax);
        state.LeaseKeys.Cut(_position, end, IsToDetach);
        _position = end;
        return (int)Math.Min(left, attachmentsMax);
    }

    private byte[] AttachmentAt(TreeRoot all, long index)
    {
        state.Cursor.SeekIndex(all, index);
        return state.Cursor.CopyKey();
    }

    private bool IsToDetach(LeafPage leaf, int slot)
    {
        KeyView attachment = leaf.Key(slot);
        KeyView key = attachment.From(LeaseEntry.IdBytes);
        return key.CompareTo(_start) >= 0 && (_end.Length == 0 || key.CompareTo(_end) < 0)
            && !_detached.Contains(LeaseEntry.ReadId(attachment));
    }
}
