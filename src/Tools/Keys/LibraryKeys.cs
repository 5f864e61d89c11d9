using System.Buffers;
using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Store.Indexes.Layout;
using Keelson.Tools.Keys.Lines;

namespace Keelson.Tools.Keys;

/// <summary>
/// Recognizes the keys that an import leaves out, because they are right only in the store and at the time at which a
/// library wrote them. Programs choose the prefixes of caches and hubs, and may have keys of their own with the same
/// names. So the lease and the value must fit the format too (docs/formats/scale-out.md).
/// </summary>
internal static class LibraryKeys
{
    /// <summary>An instance's lease has 15 s, to which a new leader adds a few.</summary>
    private const long InstanceTtlSecondsMax = 30;

    private const int InstanceNameLength = 32;
    private const int FenceNameLength = 3;
    private const int ExpiryBytes = 3 * sizeof(long);

    // The years 2000 and 2200, in milliseconds since 1970.
    private const long DeadlineMin = 946_684_800_000;
    private const long DeadlineMax = 7_258_118_400_000;

    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdef"u8);

    /// <summary>
    /// Beside other items than they were made for, indexes would be wrong. The next query brings the imported items
    /// into the target's own.
    /// </summary>
    public static bool IsOfIndex(KeyRecord record) => record.Key.Span.StartsWith(IndexLayout.Folder);

    /// <summary>Each store has its own secret for page tokens.</summary>
    public static bool IsPageKey(KeyRecord record) => record.Key.Span.SequenceEqual("keelson/page-key"u8);

    /// <summary>Running instances would deliver a hub's messages again, and serve entries that were removed.</summary>
    public static bool IsOfCacheOrHub(KeyRecord record) =>
        IsHubBatch(record) || IsOfHybridCache(record) || IsDistributedEntry(record);

    private static bool IsHubBatch(KeyRecord record) =>
        record is { Lease.Value: not 0, TtlSeconds: <= InstanceTtlSecondsMax }
        && EndsWithHex(record.Key.Span, "/"u8, InstanceNameLength) && ReadLeadingNumber(record.Value.Span) > 0;

    private static bool IsOfHybridCache(KeyRecord record)
    {
        ReadOnlySpan<byte> key = record.Key.Span, value = record.Value.Span;
        if (record.Lease == 0)
        {
            return (EndsWithHex(key, "cache/fence/"u8, FenceNameLength) && value.IsEmpty)
                || (key.EndsWith("cache/removal"u8) && value is [(byte)'k' or (byte)'t' or (byte)'p', ..]);
        }

        return (key.IndexOf("entry/"u8) >= 0 && IsDeadline(ReadLeadingNumber(value)))
            || (key.IndexOf("cache/tag/"u8) >= 0 && value.Length == sizeof(long)
                && IsDeadline(BinaryPrimitives.ReadInt64BigEndian(value)));
    }

    private static bool IsDistributedEntry(KeyRecord record)
    {
        ReadOnlySpan<byte> value = record.Value.Span;
        if (record.Key.Span.IndexOf("cache/"u8) < 0 || value.Length < ExpiryBytes)
        {
            return false;
        }

        long deadline = BinaryPrimitives.ReadInt64LittleEndian(value);
        long absolute = BinaryPrimitives.ReadInt64LittleEndian(value[sizeof(long)..]);
        return deadline <= absolute && (deadline == long.MaxValue || (record.Lease != 0 && IsDeadline(deadline)));
    }

    private static bool IsDeadline(long milliseconds) => milliseconds is >= DeadlineMin and <= DeadlineMax;

    private static bool EndsWithHex(ReadOnlySpan<byte> key, ReadOnlySpan<byte> before, int digits) =>
        key.Length > digits && key[..^digits].EndsWith(before) && !key[^digits..].ContainsAnyExcept(HexDigits);

    /// <returns>Field 1 of a protobuf message whose further fields all have a length; otherwise 0.</returns>
    private static long ReadLeadingNumber(ReadOnlySpan<byte> message)
    {
        var reader = new ProtoReader(message);
        long number = reader.Next() && reader.Field == 1 ? reader.ReadInt64() : 0;
        while (number != 0 && reader.Next())
        {
            reader.ReadBytes();
        }

        return reader.Malformed ? 0 : number;
    }
}
