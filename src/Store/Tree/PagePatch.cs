using System.Buffers;
using System.Buffers.Binary;
using Keelson.Base.Codec;

namespace Keelson.Store.Tree;

/// <summary>
/// Turns an earlier form of a page into a later one: the CRC-32C of that, and a <see cref="ByteDelta"/>. A patch that
/// is wrong, or applied to the wrong page, is therefore damage and never a wrong result.
/// </summary>
internal static class PagePatch
{
    private const int ChecksumBytes = sizeof(uint);

    /// <summary>The result is in the buffer, whose earlier content is lost.</summary>
    public static ReadOnlySpan<byte> Create(
        ReadOnlySpan<byte> earlier, ReadOnlySpan<byte> page, ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        BinaryPrimitives.WriteUInt32LittleEndian(buffer.GetSpan(ChecksumBytes), Crc32C.Compute(page));
        buffer.Advance(ChecksumBytes);
        ByteDelta.Encode(earlier, page, buffer);
        return buffer.WrittenSpan;
    }

    /// <inheritdoc cref="ByteDelta.TryMeasure"/>
    public static bool TryMeasure(ReadOnlySpan<byte> earlier, ReadOnlySpan<byte> patch, out int pageBytes)
    {
        pageBytes = 0;
        return patch.Length > ChecksumBytes
            && ByteDelta.TryMeasure(earlier, patch[ChecksumBytes..], out pageBytes)
            && pageBytes >= PageLayout.HeaderBytes;
    }

    /// <summary>Fills the page, which has the measured length. False if the result is not the one meant.</summary>
    public static bool TryApply(ReadOnlySpan<byte> earlier, ReadOnlySpan<byte> patch, Span<byte> page) =>
        ByteDelta.TryApply(earlier, patch[ChecksumBytes..], page)
        && Crc32C.Compute(page) == BinaryPrimitives.ReadUInt32LittleEndian(patch);
}
