using System.Buffers;

namespace Keelson.Store.Tree;

/// <summary>Numbers and runs of bytes, as patches and the records of parents hold them.</summary>
internal static class Fields
{
    public static void WriteNumber(ArrayBufferWriter<byte> target, long number) =>
        target.Advance(Varint.Write(target.GetSpan(Varint.BytesMax), (ulong)number));

    /// <summary>Writes the length, and then the bytes.</summary>
    public static void WriteBytes(ArrayBufferWriter<byte> target, ReadOnlySpan<byte> bytes)
    {
        WriteNumber(target, bytes.Length);
        target.Write(bytes);
    }

    public static bool TryReadNumber(ref ReadOnlySpan<byte> source, out int number)
    {
        bool isRead = Varint.TryRead(source, out ulong value, out int size) && value <= int.MaxValue;
        number = isRead ? (int)value : 0;
        source = source[size..];
        return isRead;
    }

    public static bool TryReadBytes(scoped ref ReadOnlySpan<byte> source, out ReadOnlySpan<byte> bytes)
    {
        bool isRead = TryReadNumber(ref source, out int length) && length <= source.Length;
        bytes = isRead ? source[..length] : default;
        source = source[bytes.Length..];
        return isRead;
    }
}
