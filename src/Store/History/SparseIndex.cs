using System.Runtime.CompilerServices;
using Keelson.Base;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// The sparse index of a segment whose footer is not on disk yet. One owner appends; readers use immutable views.
/// </summary>
internal sealed class SparseIndex(int strideBytes)
{
    private const int EntriesAtFirst = 64;

    private byte[] _entries = new byte[EntriesAtFirst * SparseIndexView.EntryBytes];
    private int _count;
    private int _lastOffset;

    /// <summary>
    /// Continues from a root's entries without changing them: the next entry allocates a larger array.
    /// </summary>
    public static SparseIndex Of(byte[] entries, int strideBytes)
    {
        var view = new SparseIndexView(entries);
        return new SparseIndex(strideBytes)
        {
            _entries = entries,
            _count = view.Count,
            _lastOffset = view.Offset(view.Count - 1),
        };
    }

    public SparseIndexView View => ViewOf(Volatile.Read(ref _count));

    /// <summary>The entries of frames before <paramref name="end"/>.</summary>
    public SparseIndexView UpTo(int end)
    {
        SparseIndexView all = View;
        int count = all.Count == 0 || all.Offset(0) >= end ? 0 : all.FindOffset(end - 1) + 1;
        return ViewOf(count);
    }

    /// <summary>Called for every frame; adds an entry if the last one is at least a stride before.</summary>
    public void Note(ChangeRevision revision, int offset)
    {
        if (_count == 0 || offset - _lastOffset >= strideBytes)
        {
            Add(revision, offset);
        }
    }

    public void Add(ChangeRevision revision, int offset)
    {
        Invariant.Require(_count == 0 || offset > _lastOffset);
        int used = _count * SparseIndexView.EntryBytes;
        if (used == _entries.Length)
        {
            // Readers may still use the old array, so it does not change. The count is published after the larger
            // array.
            byte[] larger = new byte[used * 2];
            _entries.CopyTo(larger, 0);
            Volatile.Write(ref _entries, larger);
        }

        SparseIndexView.WriteEntry(_entries.AsSpan(used, SparseIndexView.EntryBytes), revision, offset);
        _lastOffset = offset;
        Volatile.Write(ref _count, _count + 1);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private SparseIndexView ViewOf(int count) =>
        new(Volatile.Read(ref _entries).AsSpan(0, count * SparseIndexView.EntryBytes));
}
