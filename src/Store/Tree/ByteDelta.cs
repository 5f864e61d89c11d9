using System.Buffers;
using Keelson.Base;

namespace Keelson.Store.Tree;

/// <summary>
/// Describes some bytes by what they share with earlier ones (docs/formats/tree.md): their length, and then new bytes
/// and copies in turns. An edited page keeps most of its bytes in their order, so a greedy search is enough.
/// </summary>
internal static class ByteDelta
{
    /// <summary>Fewer bytes would match in the wrong place, for example in another slot with the same counts.</summary>
    private const int CopyBytesMin = 12;

    /// <summary>Longer than a page's header, and than the address and counts of a child.</summary>
    private const int ReplacedBytesMax = 36;

    /// <summary>The most bytes that one edit may have inserted or removed.</summary>
    private const int MovedBytesMax = 1024;

    /// <summary>Between two searches. The bytes before a match are compared afterwards.</summary>
    private const int SearchStepBytes = 4;

    /// <summary>Appends the delta that turns the source into the target.</summary>
    public static void Encode(ReadOnlySpan<byte> source, ReadOnlySpan<byte> target, ArrayBufferWriter<byte> delta)
    {
        int start = delta.WrittenCount;
        Fields.WriteNumber(delta, target.Length);
        int done = 0;
        int shift = 0;
        while (FindCopy(source, target, done, shift) is { } copy)
        {
            Fields.WriteBytes(delta, target[done..copy.Start]);
            Fields.WriteNumber(delta, copy.Length);
            Fields.WriteNumber(delta, (long)Varint.ZigZag(copy.Shift - shift));
            (done, shift) = (copy.Start + copy.Length, copy.Shift);
        }

        if (done < target.Length)
        {
            Fields.WriteBytes(delta, target[done..]);
        }

        // The target may be about to leave memory, so a delta that does not bring it back must never be written.
        Span<byte> again = delta.GetSpan(target.Length)[..target.Length];
        Invariant.Require(TryApply(source, delta.WrittenSpan[start..], again) && again.SequenceEqual(target));
    }

    /// <summary>The length of the result; false if it is impossible, since no byte is copied twice.</summary>
    public static bool TryMeasure(ReadOnlySpan<byte> source, ReadOnlySpan<byte> delta, out int resultBytes) =>
        Fields.TryReadNumber(ref delta, out resultBytes) && resultBytes <= (long)source.Length + delta.Length;

    /// <summary>Fills the result, which has the measured length. False if the delta does not fit the source.</summary>
    public static bool TryApply(ReadOnlySpan<byte> source, ReadOnlySpan<byte> delta, Span<byte> result)
    {
        bool isValid = Fields.TryReadNumber(ref delta, out _);
        int done = 0;
        long shift = 0;
        while (isValid && done < result.Length)
        {
            if (!Fields.TryReadBytes(ref delta, out ReadOnlySpan<byte> added) || !added.TryCopyTo(result[done..]))
            {
                return false;
            }

            done += added.Length;
            if (done < result.Length)
            {
                isValid = TryCopy(source, ref delta, result, ref done, ref shift);
            }
        }

        return isValid && delta.IsEmpty;
    }

    private static bool TryCopy(
        ReadOnlySpan<byte> source, ref ReadOnlySpan<byte> delta, Span<byte> result, ref int done, ref long shift)
    {
        if (!Fields.TryReadNumber(ref delta, out int length) || !Fields.TryReadNumber(ref delta, out int move))
        {
            return false;
        }

        shift += Varint.UnZigZag((ulong)move);
        long from = done + shift;
        if (from < 0 || from + length > source.Length || !source.Slice((int)from, length).TryCopyTo(result[done..]))
        {
            return false;
        }

        done += length;
        return true;
    }

    /// <summary>Where source and target agree again, after <paramref name="done"/> bytes of the target.</summary>
    private static Copy? FindCopy(ReadOnlySpan<byte> source, ReadOnlySpan<byte> target, int done, int shift)
    {
        ReadOnlySpan<byte> earlier = source[(done + shift)..];
        ReadOnlySpan<byte> later = target[done..];
        if ((FindAfterReplaced(earlier, later) ?? FindAfterMoved(earlier, later)) is not var (removed, added))
        {
            return null;
        }

        while (removed > 0 && added > 0 && earlier[removed - 1] == later[added - 1])
        {
            (removed, added) = (removed - 1, added - 1);
        }

        return new Copy(done + added, earlier[removed..].CommonPrefixLength(later[added..]), shift + removed - added);
    }

    private static (int Removed, int Added)? FindAfterReplaced(ReadOnlySpan<byte> earlier, ReadOnlySpan<byte> later)
    {
        int end = Math.Min(Math.Min(earlier.Length, later.Length), ReplacedBytesMax + CopyBytesMin);
        int start = 0;
        for (int at = 0; at < end; at++)
        {
            if (earlier[at] != later[at])
            {
                start = at + 1;
            }
            else if (at + 1 - start == CopyBytesMin)
            {
                return (start, start);
            }
        }

        return null;
    }

    /// <summary>Edits mostly insert, so the first bytes that are looked for are mostly found.</summary>
    private static (int Removed, int Added)? FindAfterMoved(ReadOnlySpan<byte> earlier, ReadOnlySpan<byte> later)
    {
        ReadOnlySpan<byte> near = later[..Math.Min(later.Length, MovedBytesMax)];
        int last = Math.Min(earlier.Length - CopyBytesMin, MovedBytesMax);
        for (int removed = 0; removed <= last; removed += SearchStepBytes)
        {
            int added = near.IndexOf(earlier.Slice(removed, CopyBytesMin));
            if (added >= 0)
            {
                return (removed, added);
            }
        }

        return null;
    }

    /// <summary>Bytes of the target that the source has <paramref name="Shift"/> bytes further on.</summary>
    private readonly record struct Copy(int Start, int Length, int Shift);
}
