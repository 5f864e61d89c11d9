using System.Buffers;
using System.Buffers.Binary;
using Keelson.Base;
using Keelson.Base.Codec;

namespace Keelson.Store.Tree;

/// <summary>
/// Turns an earlier form of a page into a later one: the CRC-32C of that, and a <see cref="ByteDelta"/>. A patch that
/// is wrong, or applied to the wrong page, is therefore damage and never a wrong result.
/// </summary>
internal static class PagePatch
{
    private const int ChecksumBytes = sizeof(uint);

    /// <summary>Null if the patch would be longer than <paramref name="bytesMax"/>.</summary>
    /// <param name="buffer">Its content is lost.</param>
    public static byte[]? TryCreate(
        ReadOnlySpan<byte> earlier, ReadOnlySpan<byte> page, int bytesMax, ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        BinaryPrimitives.WriteUInt32LittleEndian(buffer.GetSpan(ChecksumBytes), Crc32C.Compute(page));
        buffer.Advance(ChecksumBytes);
        ByteDelta.Encode(earlier, page, buffer);
        if (buffer.WrittenCount > bytesMax)
        {
            return null;
        }

        // The page is about to leave memory, so a patch that does not bring it back must never be written.
        byte[] patch = buffer.WrittenSpan.ToArray();
        Invariant.Require(TryApply(earlier, patch, buffer.GetSpan(page.Length)[..page.Length]));
        return patch;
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
