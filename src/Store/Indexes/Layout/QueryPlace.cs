using System.Buffers.Binary;
using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>The state of the store that all pages of a query show.</summary>
/// <param name="Through">
/// No item is stale that has not changed since this revision. It is <paramref name="Revision"/> only if none is stale,
/// and 0 if that is not known.
/// </param>
/// <param name="Index">The default for a query by the items' own keys, and until it is known.</param>
internal sealed record QueryMoment(Revision Revision, Revision Through = default, IndexId Index = default)
{
    /// <summary>The index's stale items; null if they have to be found again.</summary>
    public IReadOnlyCollection<StaleItem>? Stale { get; init; }
}

/// <summary>Where the next page of a query begins. With a signature it is the continuation token.</summary>
/// <param name="Moment">Null for the newest state.</param>
/// <param name="Last">The last entry that the pages have covered.</param>
/// <param name="Passed">How many items the pages have had.</param>
internal sealed record QueryPlace(QueryMoment? Moment, Bytes Last, long Passed)
{
    /// <summary>The tokens of plain ranges begin with 5 and 6.</summary>
    private const byte Ascending = 7;

    private const byte Descending = 8;
    private const int Numbers = 5;
    private const int KeyOffset = 1 + (Numbers * sizeof(long));

    /// <param name="prefix">What all entries of the query begin with, and a token therefore leaves out.</param>
    /// <param name="isSigned">Only then is the token believed about its revision.</param>
    /// <exception cref="StoreException">Malformed: the bytes are no token, or point outside the range.</exception>
    public static QueryPlace Read(Bytes token, bool isSigned, QueryRange range, Bytes prefix)
    {
        if (token.Length <= KeyOffset || token.Span[0] != DirectionOf(range))
        {
            throw Refuse();
        }

        long NumberAt(int at) => BinaryPrimitives.ReadInt64BigEndian(token.Span[(1 + (at * sizeof(long)))..]);
        Bytes last = IndexLayout.Concat(prefix, new Bytes(token.Memory[KeyOffset..]));
        QueryMoment? moment = isSigned ? new(NumberAt(1), NumberAt(2), new(NumberAt(3), (int)NumberAt(4))) : null;
        return range.Contains(last) && NumberAt(0) >= 0 ? new QueryPlace(moment, last, NumberAt(0)) : throw Refuse();
    }

    public static StoreException Refuse() =>
        new(StoreError.Malformed, new FormatException("the continuation token is not one of this query"));

    /// <inheritdoc cref="Read"/>
    public Bytes Encode(QueryRange range, Bytes prefix)
    {
        (Revision revision, Revision through, IndexId index) = Moment!;
        ReadOnlySpan<long> numbers = [Passed, revision, through, index.Seal, index.Number];
        byte[] token = new byte[KeyOffset + Last.Length - prefix.Length];
        token[0] = DirectionOf(range);
        for (int at = 0; at < Numbers; at++)
        {
            BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(1 + (at * sizeof(long))), numbers[at]);
        }

        Last.Span[prefix.Length..].CopyTo(token.AsSpan(KeyOffset));
        return token;
    }

    private static byte DirectionOf(QueryRange range) => range.IsDescending ? Descending : Ascending;
}
