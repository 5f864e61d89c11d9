using Keelson.Base;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>Builds the sparse index of a segment while its blocks are written.</summary>
internal sealed class SparseIndex
{
    private const int EntriesAtFirst = 64;

    private readonly bool _isCompressed;
    private readonly int _entryBytes;
    private byte[] _entries;
    private int _used;

    /// <summary>Continues from earlier entries without changing them: the next one allocates a larger array.</summary>
    public SparseIndex(byte[] entries, bool isCompressed)
    {
        _entries = entries;
        _used = entries.Length;
        _isCompressed = isCompressed;
        _entryBytes = SparseIndexView.EntryBytesOf(isCompressed);
    }

    public SparseIndexView View => new(_entries.AsSpan(0, _used), _isCompressed);

    /// <param name="storedOffset">Where the block is in the file. A plain segment does not record it.</param>
    public void Add(ChangeRevision revision, int offset, int storedOffset)
    {
        Invariant.Require(_used == 0 || offset > View.Offset(View.Count - 1));
        if (_used == _entries.Length)
        {
            Array.Resize(ref _entries, Math.Max(2 * _used, EntriesAtFirst * _entryBytes));
        }

        SparseIndexView.WriteEntry(_entries.AsSpan(_used, _entryBytes), revision, offset, storedOffset);
        _used += _entryBytes;
    }
}
