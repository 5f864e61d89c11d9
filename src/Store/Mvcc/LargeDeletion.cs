using Keelson.Base.Identity;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>A large deletion that is partly written.</summary>
/// <param name="keys">The tree before the deletion: that of keys, or that of attachments to leases.</param>
/// <param name="start">Where the deletion begins in this tree.</param>
/// <param name="end">The first position after its interval; empty for the end of the tree.</param>
internal sealed class LargeDeletion(TreeRoot keys, byte[] start, byte[] end, ChangeRevision first)
{
    private byte[] _key = start;
    private int _keyLength = start.Length;

    public TreeRoot Keys => keys;

    /// <summary>
    /// The lease whose keys these are, if the tree still has them. Only tombstones are to be written then.
    /// </summary>
    public EndedLease? Lease { get; init; }

    /// <summary>Leases that ended before this deletion and still had keys in the tree.</summary>
    public EndedLease[] EndedBefore { get; init; } = [];

    /// <summary>The change revision for the deletion of the next live key.</summary>
    public ChangeRevision Next { get; set; } = first;

    /// <summary>The key of the next version.</summary>
    public ReadOnlySpan<byte> Key => _key.AsSpan(0, _keyLength);

    /// <summary>The revision of the next version.</summary>
    public ChangeRevision Revision { get; private set; } = ChangeRevision.Last;

    /// <summary>Whether newer versions of the next version's key are written.</summary>
    public bool IsWithinKey { get; private set; }

    public bool Contains(KeyView key) => end.Length == 0 || key.CompareTo(end) < 0;

    public KeyView KeyOf(LeafPage leaf, int slot) => leaf.Key(slot).From(Lease is null ? 0 : LeaseEntry.IdBytes);

    /// <summary>The lease with which a live entry's key was deleted before; null if it still existed.</summary>
    public EndedLease? EndedLeaseOf(LeafPage leaf, int slot)
    {
        foreach (EndedLease lease in EndedBefore)
        {
            if (lease.Has(leaf, slot))
            {
                return lease;
            }
        }

        return null;
    }

    /// <summary>The first slot of a leaf after the interval.</summary>
    public int EndIn(LeafPage leaf) =>
        end.Length == 0 ? leaf.Count : leaf.Search(end, ChangeRevision.Last, out _);

    /// <summary>Remembers the version at which the cursor stands.</summary>
    public void MoveTo(TreeCursor cursor)
    {
        _keyLength = cursor.KeyLength;
        if (_key.Length < _keyLength)
        {
            _key = new byte[2 * _keyLength];
        }

        cursor.CopyKey(_key);
        Revision = cursor.Revision;
        IsWithinKey = cursor.SameKey;
    }
}
