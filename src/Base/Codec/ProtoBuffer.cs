using System.Runtime.CompilerServices;

namespace Keelson.Base.Codec;

/// <summary>
/// A growing protobuf message. Nested messages are closed by inserting their length, so that the bytes are the same as
/// any other encoder's.
/// </summary>
internal sealed class ProtoBuffer : PooledBuffer
{
    /// <summary>Whether the owner wants references to stored values, which it reads later, in their place.</summary>
    internal bool IsOutline { get; init; }

    /// <summary>Whether the owner wants to know of a transaction only whether it has succeeded.</summary>
    internal bool OmitsResults { get; init; }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void UInt64(int field, ulong value)
    {
        var writer = new ProtoWriter(GetSpan(2 * ProtoSize.VarintBytesMax));
        writer.UInt64(field, value);
        Advance(writer.Position);
    }

    /// <summary>Writes a number, also when it is zero: for members of a oneof.</summary>
    public void Varint(int field, ulong value)
    {
        var writer = new ProtoWriter(GetSpan(2 * ProtoSize.VarintBytesMax));
        writer.Tag(field, WireType.Varint);
        writer.Varint(value);
        Advance(writer.Position);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Int64(int field, long value) => UInt64(field, unchecked((ulong)value));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Bool(int field, bool value) => UInt64(field, value ? 1UL : 0UL);

    /// <summary>Writes a bytes or string field; nothing when empty.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Bytes(int field, ReadOnlySpan<byte> value)
    {
        if (!value.IsEmpty)
        {
            Message(field, value);
        }
    }

    /// <summary>Writes an encoded submessage, also when it is empty.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Message(int field, ReadOnlySpan<byte> message)
    {
        message.CopyTo(Message(field, message.Length));
    }

    /// <summary>Writes the head of a submessage and returns its <paramref name="length"/> bytes to be filled.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Message(int field, int length)
    {
        Span<byte> span = GetSpan((2 * ProtoSize.VarintBytesMax) + length);
        var writer = new ProtoWriter(span);
        writer.BeginMessage(field, length);
        Advance(writer.Position + length);
        return span.Slice(writer.Position, length);
    }

    /// <summary>Opens a submessage of unknown length; pass the mark to <see cref="EndMessage"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int BeginMessage(int field)
    {
        var writer = new ProtoWriter(GetSpan(ProtoSize.VarintBytesMax));
        writer.Tag(field, WireType.Length);
        Advance(writer.Position);
        return Length;
    }

    /// <summary>Closes the submessage: moves its bytes up and puts their length before them.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void EndMessage(int mark)
    {
        int length = Length - mark;
        int prefix = ProtoSize.Varint((ulong)Math.Max(0, length));
        GetSpan(prefix);
        if (IsOverflown)
        {
            // The buffer has overflowed, so the marked position is gone.
            return;
        }

        Advance(prefix);
        Span<byte> message = WrittenFrom(mark);
        message[..length].CopyTo(message[prefix..]);
        new ProtoWriter(message).Varint((ulong)length);
    }
}
