using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Collects entries one after the other in one block of memory, and then sorts only their offsets. A tree would move
/// and split pages for each entry, which takes several times as long.
/// </summary>
/// <param name="bytesMax">The size of the block, unless the first entry alone needs more.</param>
internal sealed class UnsortedRun(int bytesMax) : IDisposable
{
    private readonly List<int> _offsets = [];
    private NativeBlock _block;
    private int _end;

    public int Count => _offsets.Count;

    private static int HeaderBytes => Unsafe.SizeOf<Header>();

    /// <summary>Returns false if the entry does not fit. The first one always does.</summary>
    /// <param name="revision">Later than that of all entries before it.</param>
    public bool TryAdd(ReadOnlySpan<byte> key, ChangeRevision revision, ReadOnlySpan<byte> payload)
    {
        int length = HeaderBytes + key.Length + payload.Length;
        if (_block.IsNull)
        {
            _block = NativeBlock.Allocate(Math.Max(bytesMax, length));
        }

        Span<byte> free = _block.Span[_end..];
        if (length > free.Length)
        {
            return false;
        }

        MemoryMarshal.Write(free, new Header(revision, key.Length, payload.Length));
        key.CopyTo(free[HeaderBytes..]);
        payload.CopyTo(free[(HeaderBytes + key.Length)..]);
        _offsets.Add(_end);
        _end += length;
        return true;
    }

    /// <summary>Orders the entries by key, and the oldest version of a key first.</summary>
    public void Sort() => _offsets.Sort((left, right) =>
        KeyOrder.Compare(KeyAt(left), KeyAt(right)) is not 0 and var order ? order : left.CompareTo(right));

    public ReadOnlySpan<byte> KeyOf(int entry) => KeyAt(_offsets[entry]);

    public ChangeRevision RevisionOf(int entry) => HeaderAt(_offsets[entry]).Revision;

    public ReadOnlySpan<byte> PayloadOf(int entry)
    {
        Header header = HeaderAt(_offsets[entry]);
        return _block.Span.Slice(_offsets[entry] + HeaderBytes + header.KeyBytes, header.PayloadBytes);
    }

    /// <summary>Removes all entries, and frees their memory.</summary>
    public void Clear()
    {
        _block.Free();
        (_block, _end) = (default, 0);
        _offsets.Clear();
    }

    public void Dispose() => Clear();

    private Header HeaderAt(int offset) => MemoryMarshal.Read<Header>(_block.Span[offset..]);

    private ReadOnlySpan<byte> KeyAt(int offset) => _block.Span.Slice(offset + HeaderBytes, HeaderAt(offset).KeyBytes);

    private readonly record struct Header(ChangeRevision Revision, int KeyBytes, int PayloadBytes);
}
