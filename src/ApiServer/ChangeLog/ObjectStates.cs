using System.Buffers.Binary;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>An object before and after a change, as JSON; empty where it does not exist.</summary>
internal sealed record ObjectStates(ReadOnlyMemory<byte> Before, ReadOnlyMemory<byte> After)
{
    private const int HeadBytes = 3 * sizeof(int);

    /// <summary>Null if the value is damaged.</summary>
    public static ObjectStates? Decode(ReadOnlyMemory<byte> value)
    {
        if (value.Length < HeadBytes)
        {
            return null;
        }

        (int length, int start, int end) = (Number(0), Number(1), Number(2));
        if ((length | start | end) < 0 || length > value.Length - HeadBytes || (long)start + end > length)
        {
            return null;
        }

        ReadOnlyMemory<byte> after = value.Slice(HeadBytes, length);
        byte[] before = [.. after.Span[..start], .. value.Span[(HeadBytes + length)..], .. after.Span[^end..]];
        return new ObjectStates(before, after);

        int Number(int index) => BinaryPrimitives.ReadInt32LittleEndian(value.Span[(index * sizeof(int))..]);
    }

    /// <summary>The later state, and of the earlier one only what lies between their common start and end.</summary>
    public byte[] Encode()
    {
        ReadOnlySpan<byte> before = Before.Span;
        ReadOnlySpan<byte> after = After.Span;
        int start = before.CommonPrefixLength(after);
        int end = CommonSuffixLength(before[start..], after[start..]);
        byte[] value = [.. stackalloc byte[HeadBytes], .. after, .. before[start..^end]];
        BinaryPrimitives.WriteInt32LittleEndian(value, after.Length);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(sizeof(int)), start);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(2 * sizeof(int)), end);
        return value;
    }

    private static int CommonSuffixLength(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        int length = 0;
        while (length < left.Length && length < right.Length && left[^(length + 1)] == right[^(length + 1)])
        {
            length++;
        }

        return length;
    }
}
