using System.Buffers;
using Keelson.Base.Identity;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>Reads entries, in the order of their keys, from the blocks that <see cref="Encode"/> has made.</summary>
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

    /// <summary>Sorts the entries. Each block is valid until the next one is taken.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Encode(UnsortedRun entries)
    {
        entries.Sort();
        var block = new ArrayBufferWriter<byte>();
        for (int entry = 0; entry < entries.Count; entry++)
        {
            ReadOnlySpan<byte> key = entries.KeyOf(entry);
            ReadOnlySpan<byte> payload = entries.PayloadOf(entry);
            ChangeRevision revision = entries.RevisionOf(entry);
            int shared = entry == 0 ? 0 : key.CommonPrefixLength(entries.KeyOf(entry - 1));
            WriteNumbers(block, shared, key.Length - shared, payload.Length, revision.Main, revision.Sub);
            block.Write(key[shared..]);
            block.Write(payload);
            if (entry == entries.Count - 1 || block.WrittenCount >= BlockBytes)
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
            Fields.WriteNumber(block, number);
        }
    }

    private long ReadNumber()
    {
        ulong number = Varint.Read(_rest.Span, out int size);
        _rest = _rest[size..];
        return (long)number;
    }
}
