using System.Runtime.CompilerServices;

namespace Keelson.Objects.Protobuf;

/// <summary>
/// Writes many small fields to a <see cref="ProtoBuffer"/>, with the same bytes as its own methods. It keeps the free
/// space at hand, and moves a message only if its length takes more than one byte.
/// </summary>
internal ref struct MessageWriter(ProtoBuffer output)
{
    private const int HeadBytesMax = 2 * ProtoSize.VarintBytesMax;

    private readonly int _start = output.Length;
    private Span<byte> _bytes = output.GetSpan();
    private int _length;

    public readonly ReadOnlySpan<byte> Written => _bytes[.._length];

    /// <summary>Makes what was written part of the buffer. Further writes need <see cref="Resume"/> first.</summary>
    public readonly ProtoBuffer Commit()
    {
        output.Advance(_length);
        return output;
    }

    /// <summary>Goes on after what others have written to the buffer.</summary>
    public void Resume()
    {
        _length = output.Length - _start;
        output.Truncate(_start);
        _bytes = output.GetSpan();
    }

    public void Varint(int field, long value)
    {
        Reserve(HeadBytesMax);
        Put(field << 3);
        Put(value);
    }

    public void Bytes(int field, scoped ReadOnlySpan<byte> value)
    {
        Reserve(HeadBytesMax);
        Put((field << 3) | (int)WireType.Length);
        Put(value.Length);
        Raw(value);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Raw(scoped ReadOnlySpan<byte> fields)
    {
        Reserve(fields.Length);
        fields.CopyTo(_bytes[_length..]);
        _length += fields.Length;
    }

    /// <summary>Returns the mark for <see cref="EndMessage"/>.</summary>
    public int BeginMessage(int field)
    {
        Reserve(HeadBytesMax);
        Put((field << 3) | (int)WireType.Length);
        return ++_length;
    }

    public void EndMessage(int mark)
    {
        int length = _length - mark;
        if (length > sbyte.MaxValue)
        {
            Reserve(HeadBytesMax);
            _bytes[mark.._length].CopyTo(_bytes[(mark - 1 + ProtoSize.Varint((ulong)length))..]);
        }

        _length = mark - 1;
        Put(length);
        _length += length;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Put(long number)
    {
        unchecked
        {
            ulong rest = (ulong)number;
            for (; rest >= 0x80; rest >>= 7)
            {
                _bytes[_length++] = (byte)(rest | 0x80);
            }

            _bytes[_length++] = (byte)rest;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Reserve(int count)
    {
        if (_bytes.Length - _length < count)
        {
            Grow(count);
        }
    }

    private void Grow(int count)
    {
        Commit().GetSpan(count);
        Resume();
    }
}
