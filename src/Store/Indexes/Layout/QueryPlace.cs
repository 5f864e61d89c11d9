using System.Buffers.Binary;
using System.Buffers.Text;
using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>Where the next page of a query begins. As text it is the continuation token.</summary>
/// <param name="Revision">The revision of the first page.</param>
/// <param name="Through">As in <see cref="IndexState"/>, for the index at that revision.</param>
/// <param name="Last">The last key of the store that the pages have covered.</param>
internal sealed record QueryPlace(Revision Revision, Revision Through, Bytes Last)
{
    /// <summary>The tokens of plain ranges begin with 1 and 2.</summary>
    private const byte Ascending = 3;

    private const byte Descending = 4;
    private const int ThroughOffset = 1 + sizeof(long);

    /// <summary>A checksum of the prefix keeps one index from taking the token of another.</summary>
    private const int PrefixOffset = ThroughOffset + sizeof(long);

    private const int KeyOffset = PrefixOffset + sizeof(uint);

    /// <param name="prefix">What all keys of the query begin with, and a token therefore leaves out.</param>
    /// <exception cref="StoreException">Malformed: the text is no token, or points outside the range.</exception>
    public static QueryPlace Parse(string text, QueryRange range, Bytes prefix)
    {
        byte[] token = Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];
        if (token.Length > KeyOffset && token[0] == DirectionOf(range)
            && BinaryPrimitives.ReadUInt32BigEndian(token.AsSpan(PrefixOffset)) == Crc32C.Compute(prefix.Span))
        {
            var place = new QueryPlace(
                BinaryPrimitives.ReadInt64BigEndian(token.AsSpan(1)),
                BinaryPrimitives.ReadInt64BigEndian(token.AsSpan(ThroughOffset)),
                IndexLayout.Concat(prefix, token[KeyOffset..]));
            if (place is { Revision.Value: > 0, Through.Value: >= 0 } && place.Through <= place.Revision
                && range.Contains(place.Last))
            {
                return place;
            }
        }

        throw Refuse();
    }

    public static StoreException Refuse() =>
        new(StoreError.Malformed, new FormatException("the continuation token is not one of this query"));

    /// <inheritdoc cref="Parse"/>
    public string ToToken(QueryRange range, Bytes prefix)
    {
        byte[] token = new byte[KeyOffset + Last.Length - prefix.Length];
        token[0] = DirectionOf(range);
        BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(1), Revision.Value);
        BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(ThroughOffset), Through.Value);
        BinaryPrimitives.WriteUInt32BigEndian(token.AsSpan(PrefixOffset), Crc32C.Compute(prefix.Span));
        Last.Span[prefix.Length..].CopyTo(token.AsSpan(KeyOffset));
        return Base64Url.EncodeToString(token);
    }

    private static byte DirectionOf(QueryRange range) => range.IsDescending ? Descending : Ascending;
}
