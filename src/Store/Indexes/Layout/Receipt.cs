using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>The keys for which an item has entries in one index.</summary>
/// <param name="IsCurrent">Whether they are those of the item's present value.</param>
internal readonly record struct ReceiptPart(int Index, Bytes[] Keys, bool IsCurrent = true);

/// <summary>The list of all entries that an item has (docs/formats/index.md).</summary>
/// <param name="Lease">That of the receipt, and of all those entries.</param>
internal sealed record Receipt(ReceiptPart[] Parts, LeaseId Lease)
{
    private const byte IsRight = (byte)'=';
    private const byte MayBeWrong = (byte)'?';

    public static Receipt None { get; } = new([], default);

    /// <summary>Its last change, if its item has changed since; otherwise null.</summary>
    public Revision? Outdated { get; private init; }

    /// <remarks>A receipt is only written on the condition that its item is as it was read.</remarks>
    /// <param name="item">Its value is not needed.</param>
    /// <exception cref="InvalidDataException">The value is no receipt.</exception>
    public static Receipt Read(KeyValue? item, KeyValue? stored)
    {
        if (stored is null)
        {
            return None;
        }

        bool isCurrent = item is not null && stored.ModRevision >= item.ModRevision;
        List<ReceiptPart> parts = [];
        for (ReadOnlyMemory<byte> rest = stored.Value.Memory; !rest.IsEmpty;)
        {
            PartShape shape = PartShape.Of(rest.Span) ?? throw new InvalidDataException(
                $"expected the receipt of an index in {stored.Key}, found another value: delete that key");
            var keys = new Bytes[shape.Keys];
            rest = rest[shape.HeadBytes..];
            for (int at = 0; at < keys.Length; at++)
            {
                keys[at] = new Bytes(rest[..IndexKeys.Measure(rest.Span)]);
                rest = rest[keys[at].Length..];
            }

            parts.Add(new ReceiptPart(shape.Index, keys, isCurrent && shape.IsRight));
        }

        return new Receipt([.. parts], stored.Lease) { Outdated = isCurrent ? null : (Revision?)stored.ModRevision };
    }

    /// <summary>Whether a stored receipt says that its item has its right and known keys in an index.</summary>
    public static bool Places(ReadOnlySpan<byte> value, int index)
    {
        for (; PartShape.Of(value) is { } shape; value = value[shape.Bytes..])
        {
            if (shape.Index == index)
            {
                return shape.IsRight && !IndexKeys.IsUnknown(value[shape.HeadBytes..shape.Bytes]);
            }
        }

        return false;
    }

    public static Bytes Encode(List<ReceiptPart> parts)
    {
        const int HeadBytesMax = 11;
        int bytes = 0;
        foreach (ReceiptPart part in parts)
        {
            bytes += HeadBytesMax + IndexKeys.LengthOf(part.Keys);
        }

        byte[] target = new byte[bytes];
        int end = 0;
        foreach ((int index, Bytes[] keys, bool isCurrent) in parts)
        {
            index.TryFormat(target.AsSpan(end), out int digits, provider: CultureInfo.InvariantCulture);
            end += digits;
            target[end++] = isCurrent ? IsRight : MayBeWrong;
            foreach (Bytes key in keys)
            {
                key.Span.CopyTo(target.AsSpan(end));
                end += key.Length;
            }
        }

        return new Bytes(target.AsMemory(0, end));
    }

    /// <summary>An item that an index has never seen has no keys in it, and those are not current.</summary>
    public ReceiptPart Of(int index)
    {
        foreach (ReceiptPart part in Parts)
        {
            if (part.Index == index)
            {
                return part;
            }
        }

        return new ReceiptPart(index, [], IsCurrent: false);
    }

    /// <summary>Where the part for one index lies at the beginning of some bytes.</summary>
    private readonly record struct PartShape(int Index, bool IsRight, int HeadBytes, int Keys, int Bytes)
    {
        /// <summary>Null if they begin with no part.</summary>
        public static PartShape? Of(ReadOnlySpan<byte> value)
        {
            int digits = value.IndexOfAny(Receipt.IsRight, MayBeWrong);
            if (digits <= 0 || !int.TryParse(value[..digits], NumberStyles.None, null, out int index))
            {
                return null;
            }

            (int end, int keys) = (digits + 1, 0);
            for (; end < value.Length && !char.IsAsciiDigit((char)value[end]); keys++)
            {
                if (!IndexKeys.TryMeasure(value[end..], out int length))
                {
                    return null;
                }

                end += length;
            }

            return new PartShape(index, value[digits] == Receipt.IsRight, digits + 1, keys, end);
        }
    }
}
