using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// A sparse index as a root stores it. Each entry has three varints: the increase of the main revision, the sub
/// revision, and the increase of the offset. They take about 5 bytes instead of 16. In a compressed segment, a fourth
/// has the increase of the file offset.
/// </summary>
internal static class SparseIndexDelta
{
    private const int EntryBytesMax = 4 * ProtoSize.VarintBytesMax;

    public static byte[] Encode(SparseIndexView index)
    {
        byte[] bytes = new byte[index.Count * EntryBytesMax];
        var writer = new ProtoWriter(bytes);
        long main = 0;
        int offset = 0;
        int stored = 0;
        for (int entry = 0; entry < index.Count; entry++)
        {
            ChangeRevision revision = index.Revision(entry);
            writer.Varint((ulong)(revision.Main - main));
            writer.Varint((ulong)revision.Sub);
            writer.Varint((ulong)(index.Offset(entry) - offset));
            if (index.IsCompressed)
            {
                writer.Varint((ulong)(index.StoredOffset(entry) - stored));
            }

            main = revision.Main;
            stored = index.StoredOffset(entry);
            offset = index.Offset(entry);
        }

        return bytes[..writer.Position];
    }

    /// <summary>False if the bytes are not whole entries in ascending order.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, bool isCompressed, out byte[] entries)
    {
        int entryBytes = SparseIndexView.EntryBytesOf(isCompressed);
        entries = new byte[CountVarints(bytes) / (isCompressed ? 4 : 3) * entryBytes];
        long main = 0;
        int offset = 0;
        int stored = 0;
        for (int used = 0; used < entries.Length; used += entryBytes)
        {
            if (!TryVarint(ref bytes, out ulong mainStep) || mainStep > (ulong)(long.MaxValue - main)
                || !TryVarint(ref bytes, out ulong sub) || sub > int.MaxValue
                || !TryAdvance(ref bytes, ref offset) || (isCompressed && !TryAdvance(ref bytes, ref stored)))
            {
                return false;
            }

            main += (long)mainStep;
            SparseIndexView.WriteEntry(
                entries.AsSpan(used, entryBytes), new ChangeRevision(main, (int)sub), offset, stored);
        }

        return bytes.IsEmpty;
    }

    private static bool TryAdvance(ref ReadOnlySpan<byte> bytes, ref int offset)
    {
        bool isStep = TryVarint(ref bytes, out ulong step) && step > 0 && step <= (ulong)(int.MaxValue - offset);
        offset += isStep ? (int)step : 0;
        return isStep;
    }

    private static int CountVarints(ReadOnlySpan<byte> bytes)
    {
        int count = 0;
        foreach (byte part in bytes)
        {
            count += part < 0x80 ? 1 : 0;
        }

        return count;
    }

    private static bool TryVarint(ref ReadOnlySpan<byte> bytes, out ulong value)
    {
        value = 0;
        for (int index = 0; index < bytes.Length && index < ProtoSize.VarintBytesMax; index++)
        {
            byte part = bytes[index];
            value |= (ulong)(part & 0x7F) << (index * 7);
            if (part < 0x80)
            {
                bytes = bytes[(index + 1)..];
                return index < ProtoSize.VarintBytesMax - 1 || part <= 1;
            }
        }

        return false;
    }
}
