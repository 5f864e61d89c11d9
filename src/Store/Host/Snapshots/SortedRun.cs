using System.Buffers;
using Keelson.Base.Identity;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>Reads the entries of a tree, in its order, from the blocks that <see cref="Encode"/> has made.</summary>
/// <remarks>
/// An entry is five varints and two strings of bytes: how much of its key equals the one before, the lengths of the
/// key's rest and of the payload, the main and the sub revision, the rest, and the payload.
/// </remarks>
internal sealed class SortedRun(IEnumerator<ReadOnlyMemory<byte>> blocks)
{
    /// <summary>A merge keeps one block of each run in memory. A block ends with the entry that fills it.</summary>
    private const int BlockBytes = 32 << 10;

    private ReadOnlyMemory<byte> _rest;
    private byte[] _key = [];
    private int _keyLength;

    /// <summary>Orders runs by their current entries: by key, and the oldest version first.</summary>
    public static Comparer<SortedRun> Order { get; } = Comparer<SortedRun>.Create(static (left, right) =>
        KeyOrder.Compare(left.Key, right.Key) is not 0 and var order ? order : left.Revision.CompareTo(right.Revision));

    public ReadOnlySpan<byte> Key => _key.AsSpan(0, _keyLength);

    public ChangeRevision Revision { get; private set; }

    public ReadOnlyMemory<byte> Payload { get; private set; }

    /// <summary>A tree has the newest version of a key first, but a run needs the oldest first.</summary>
    public static ChangeRevision Reverse(ChangeRevision revision) => new(-revision.Main, int.MaxValue - revision.Sub);

    /// <summary>Each block is valid until the next one is taken.</summary>
    /// <param name="root">A tree whose revisions have gone through <see cref="Reverse"/>.</param>
    public static IEnumerable<ReadOnlyMemory<byte>> Encode(PageStore pages, TreeRoot root)
    {
        var cursor = new TreeCursor(pages);
        var block = new ArrayBufferWriter<byte>();
        byte[] previous = [];
        bool more = cursor.SeekFirst(root);
        while (more)
        {
            byte[] key = cursor.CopyKey();
            int shared = key.AsSpan().CommonPrefixLength(previous);
            ChangeRevision revision = Reverse(cursor.Revision);
            WriteNumbers(block, shared, key.Length - shared, cursor.Payload.Length, revision.Main, revision.Sub);
            block.Write(key.AsSpan(shared));
            block.Write(cursor.Payload);
            previous = key;
            more = cursor.Next();
            if (!more || block.WrittenCount >= BlockBytes)
            {
                yield return block.WrittenMemory;
                block.ResetWrittenCount();
            }
        }
    }

    /// <summary>Moves to the next entry; false at the end.</summary>
    public bool Next()
    {
        if (_rest.IsEmpty)
        {
            if (!blocks.MoveNext())
            {
                return false;
            }

            _rest = blocks.Current;
        }

        int shared = (int)ReadNumber();
        int added = (int)ReadNumber();
        int payloadLength = (int)ReadNumber();
        Revision = new ChangeRevision(ReadNumber(), (int)ReadNumber());
        _keyLength = shared + added;
        if (_key.Length < _keyLength)
        {
            Array.Resize(ref _key, _keyLength);
        }

        _rest[..added].CopyTo(_key.AsMemory(shared));
        Payload = _rest.Slice(added, payloadLength);
        _rest = _rest[(added + payloadLength)..];
        return true;
    }

    private static void WriteNumbers(ArrayBufferWriter<byte> block, params ReadOnlySpan<long> numbers)
    {
        foreach (long number in numbers)
        {
            block.Advance(Varint.Write(block.GetSpan(Varint.BytesMax), (ulong)number));
        }
    }

    private long ReadNumber()
    {
        ulong number = Varint.Read(_rest.Span, out int size);
        _rest = _rest[size..];
        return (long)number;
    }
}
