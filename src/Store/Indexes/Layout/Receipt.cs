using System.Buffers;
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
        List<Bytes> keys = [];
        for (ReadOnlyMemory<byte> rest = stored.Value.Memory; !rest.IsEmpty; keys.Clear())
        {
            int digits = rest.Span.IndexOfAny(IsRight, MayBeWrong);
            if (digits <= 0 || !int.TryParse(rest.Span[..digits], NumberStyles.None, null, out int index))
            {
                throw new InvalidDataException(
                    $"expected the receipt of an index in {stored.Key}, found another value: delete that key");
            }

            bool isMarkedCurrent = rest.Span[digits] == IsRight;
            for (rest = rest[(digits + 1)..]; !rest.IsEmpty && !char.IsAsciiDigit((char)rest.Span[0]);)
            {
                keys.Add(new Bytes(rest[..IndexKeys.Measure(rest.Span)]));
                rest = rest[keys[^1].Length..];
            }

            parts.Add(new ReceiptPart(index, [.. keys], isCurrent && isMarkedCurrent));
        }

        return new Receipt([.. parts], stored.Lease) { Outdated = isCurrent ? null : (Revision?)stored.ModRevision };
    }

    public static Bytes Encode(List<ReceiptPart> parts)
    {
        const int HeadBytesMax = 12;
        var target = new ArrayBufferWriter<byte>(HeadBytesMax * 8);
        foreach ((int index, Bytes[] keys, bool isCurrent) in parts)
        {
            index.TryFormat(target.GetSpan(HeadBytesMax), out int length, provider: CultureInfo.InvariantCulture);
            target.Advance(length);
            target.Write([isCurrent ? IsRight : MayBeWrong]);
            foreach (Bytes key in keys)
            {
                target.Write(key.Span);
            }
        }

        return new Bytes(target.WrittenMemory);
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
}
