using System.Buffers;
using System.Buffers.Binary;
using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>
/// Follows a store's changes in their order, and proves that they have left no item stale in one index: each change of
/// an item is followed in its revision by a receipt that agrees. Such items need not be read again. Pure.
/// </summary>
/// <remarks>It may refuse changes that are harmless. Their items are then examined one by one.</remarks>
/// <param name="index">The number of the index.</param>
/// <param name="allowsState">Whether the keys below <see cref="IndexLayout.State"/> may change too.</param>
internal sealed class IndexedChanges(IndexLayout layout, int index, bool allowsState)
{
    /// <summary>The items that wait for their receipts: a length, negative for a deletion, and the name.</summary>
    private readonly ArrayBufferWriter<byte> _waiting = new();

    private int _next;
    private Revision _revision;

    /// <summary>Whether each item so far has had its receipt.</summary>
    public bool IsComplete => _next == _waiting.WrittenCount;

    /// <returns>False if the proof has failed.</returns>
    public bool TryAdd(Revision revision, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isDeletion)
    {
        if (revision != _revision)
        {
            if (!IsComplete)
            {
                return false;
            }

            _waiting.ResetWrittenCount();
            (_next, _revision) = (0, revision);
        }

        if (key.StartsWith(layout.Items.Span))
        {
            ReadOnlySpan<byte> name = key[layout.Items.Length..];
            BinaryPrimitives.WriteInt32LittleEndian(_waiting.GetSpan(sizeof(int)), HeadOf(name, isDeletion));
            _waiting.Advance(sizeof(int));
            _waiting.Write(name);
            return true;
        }

        if (!key.StartsWith(layout.Receipts.Span))
        {
            return allowsState || !key.StartsWith(layout.State.Span);
        }

        // A receipt is also put alone, when its item gets into another index.
        bool followsItem = TryTake(key[layout.Receipts.Length..], isDeletion);
        return isDeletion ? followsItem : Receipt.Places(value, index);
    }

    private static int HeadOf(ReadOnlySpan<byte> name, bool isDeletion) => isDeletion ? ~name.Length : name.Length;

    private bool TryTake(ReadOnlySpan<byte> name, bool isDeletion)
    {
        ReadOnlySpan<byte> rest = _waiting.WrittenSpan[_next..];
        if (rest.IsEmpty || BinaryPrimitives.ReadInt32LittleEndian(rest) != HeadOf(name, isDeletion)
            || !rest[sizeof(int)..].StartsWith(name))
        {
            return false;
        }

        _next += sizeof(int) + name.Length;
        return true;
    }
}
