using System.Buffers.Binary;

namespace Keelson.Store.Tree;

/// <summary>
/// Compares keys. The runtime's SequenceCompareTo does the same, but processor-specific code is JIT-compiled in each
/// process, and a tree needs comparisons from its first search on.
/// </summary>
internal static class KeyOrder
{
    public static int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        int length = Math.Min(left.Length, right.Length);
        int at = 0;
        for (; at <= length - sizeof(ulong); at += sizeof(ulong))
        {
            ulong ours = BinaryPrimitives.ReadUInt64BigEndian(left[at..]);
            ulong theirs = BinaryPrimitives.ReadUInt64BigEndian(right[at..]);
            if (ours != theirs)
            {
                return ours.CompareTo(theirs);
            }
        }

        for (; at < length; at++)
        {
            if (left[at] != right[at])
            {
                return left[at] - right[at];
            }
        }

        return left.Length - right.Length;
    }
}
