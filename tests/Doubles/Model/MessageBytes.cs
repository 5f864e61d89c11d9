using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Simulation.Model;

/// <summary>Builds a protobuf message; as in proto3, zero and empty values are omitted.</summary>
internal sealed class MessageBytes
{
    private const int FirstBytes = 64;

    private byte[] _bytes = new byte[FirstBytes];
    private int _length;

    private ReadOnlySpan<byte> Written => _bytes.AsSpan(0, _length);

    public byte[] ToArray() => Written.ToArray();

    public MessageBytes Bytes(int field, string latin1) => latin1.Length == 0 ? this : Present(field, latin1);

    public MessageBytes Int64(int field, long value) => value == 0 ? this : Present(field, value);

    public MessageBytes UInt64(int field, ulong value) => Int64(field, unchecked((long)value));

    public MessageBytes Bool(int field, bool value) => Int64(field, value ? 1 : 0);

    public MessageBytes Message(int field, MessageBytes message)
    {
        BeginBytes(field, message._length);
        return Then(message);
    }

    /// <summary>Appends the fields of another message; a repeated scalar field overrides the previous one.</summary>
    public MessageBytes Then(MessageBytes more)
    {
        more.Written.CopyTo(Extend(more._length));
        return this;
    }

    /// <summary>Appends arbitrary bytes.</summary>
    public MessageBytes Then(params byte[] more)
    {
        more.CopyTo(Extend(more.Length));
        return this;
    }

    /// <summary>Writes the field even if it is empty.</summary>
    public MessageBytes Present(int field, string latin1)
    {
        BeginBytes(field, latin1.Length);
        Encoding.Latin1.GetBytes(latin1, Extend(latin1.Length));
        return this;
    }

    /// <summary>Writes the field even if it is zero.</summary>
    public MessageBytes Present(int field, long value)
    {
        Varint(((ulong)field << 3) | (ulong)WireType.Varint);
        Varint(unchecked((ulong)value));
        return this;
    }

    private void BeginBytes(int field, int length)
    {
        Varint(((ulong)field << 3) | (ulong)WireType.Length);
        Varint((ulong)length);
    }

    private void Varint(ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            Extend(1)[0] = (byte)((value & 0x7F) | 0x80);
        }

        Extend(1)[0] = (byte)value;
    }

    /// <summary>Reserves space at the end.</summary>
    private Span<byte> Extend(int count)
    {
        if (_bytes.Length - _length < count)
        {
            Array.Resize(ref _bytes, Math.Max(2 * _bytes.Length, _length + count));
        }

        _length += count;
        return _bytes.AsSpan(_length - count, count);
    }
}
