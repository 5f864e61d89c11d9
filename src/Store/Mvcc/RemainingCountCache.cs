using Keelson.Base.Identity;

namespace Keelson.Store.Mvcc;

/// <summary>
/// The numbers of keys that remain after recent pages of lists, so that the next page need not count them again.
/// </summary>
/// <remarks>
/// <para>
/// Example: a list of 10,000 keys is read at one revision with a limit of 500. The first page counts 10,000 keys and
/// remembers that 9,500 follow its last key. The request for the next page starts there and finds its count.
/// </para>
/// <para>
/// Any thread. A new entry replaces the oldest one. Lists with very long keys are not remembered.
/// </para>
/// </remarks>
internal sealed class RemainingCountCache
{
    /// <summary>The number of result pages whose remaining count is cached.</summary>
    public const int SlotsMax = 256;

    /// <summary>The maximum length of the last key and the range end together.</summary>
    public const int KeyBytesMax = 4096;

    private readonly Lock _lock = new();
    private readonly CountSlot[] _slots = new CountSlot[SlotsMax];
    private int _next;

    /// <summary>Remembers how many keys of a list follow the last key of a page.</summary>
    /// <param name="revision">The revision at which the list is read; it must be complete.</param>
    /// <param name="rangeEnd">The range_end of the request.</param>
    /// <param name="lastKey">The last key of the page.</param>
    /// <param name="left">The number of keys of the list after it.</param>
    public void Keep(Revision revision, ReadOnlySpan<byte> rangeEnd, ReadOnlySpan<byte> lastKey, long left) =>
        Add(new CountSlot { Revision = revision, Left = left }, rangeEnd, lastKey);

    /// <summary>Remembers how many keys of a descending list, from its start on, precede a page's last key.</summary>
    public void KeepBefore(Revision revision, ReadOnlySpan<byte> start, ReadOnlySpan<byte> lastKey, long left) =>
        Add(new CountSlot { Revision = revision, Left = left, IsFromKey = true }, rangeEnd: lastKey, start);

    /// <summary>The number of keys in a list from <paramref name="start"/> on; false if it is not known.</summary>
    public bool TryFind(Revision revision, ReadOnlySpan<byte> rangeEnd, ReadOnlySpan<byte> start, out long count)
    {
        lock (_lock)
        {
            foreach (ref readonly CountSlot slot in _slots.AsSpan())
            {
                if (slot.Revision == revision && slot.Bytes is not null && slot.End.SequenceEqual(rangeEnd))
                {
                    ReadOnlySpan<byte> last = slot.LastKey;
                    bool isSame = start.SequenceEqual(last);
                    // No other key is between a key and the same key with a zero byte appended.
                    bool isNext = start.Length == last.Length + 1 && start[^1] == 0 && start.StartsWith(last);
                    if (isSame || (isNext && !slot.IsFromKey))
                    {
                        count = slot.Left + (isSame && !slot.IsFromKey ? 1 : 0);
                        return true;
                    }
                }
            }
        }

        count = 0;
        return false;
    }

    private void Add(CountSlot next, ReadOnlySpan<byte> rangeEnd, ReadOnlySpan<byte> lastKey)
    {
        int length = rangeEnd.Length + lastKey.Length;
        if (length > KeyBytesMax)
        {
            return;
        }

        lock (_lock)
        {
            ref CountSlot slot = ref _slots[_next];
            _next = (_next + 1) % SlotsMax;
            if (slot.Bytes is null || slot.Bytes.Length < length)
            {
                slot.Bytes = new byte[length];
            }

            rangeEnd.CopyTo(slot.Bytes);
            lastKey.CopyTo(slot.Bytes.AsSpan(rangeEnd.Length));
            slot = next with { Bytes = slot.Bytes, EndLength = rangeEnd.Length, Length = length };
        }
    }

    private record struct CountSlot
    {
        public Revision Revision;
        public byte[]? Bytes;
        public int EndLength;
        public int Length;
        public long Left;

        /// <summary>Whether the count begins at the key, which need not exist, and not after it.</summary>
        public bool IsFromKey;

        public readonly ReadOnlySpan<byte> End => Bytes.AsSpan(0, EndLength);

        public readonly ReadOnlySpan<byte> LastKey => Bytes.AsSpan(EndLength, Length - EndLength);
    }
}
