using System.Buffers.Binary;
using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>A continuation token: the direction, the revision of the list and the last key.</summary>
internal static class PageToken
{
    private const byte Ascending = 5;
    private const byte Descending = 6;
    private const int KeyOffset = 1 + sizeof(long);

    public static Bytes Create(RangeQuery query, Revision revision, Bytes lastKey)
    {
        byte[] token = new byte[KeyOffset + lastKey.Length];
        token[0] = DirectionOf(query);
        BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(1), revision.Value);
        lastKey.Span.CopyTo(token.AsSpan(KeyOffset));
        return token;
    }

    /// <param name="isSigned">Only then is the token believed about its revision.</param>
    /// <returns>False if the bytes are not a token, or points outside the query's keys.</returns>
    public static bool TryContinue(RangeQuery query, ReadOnlySpan<byte> token, bool isSigned, out RangeQuery rest)
    {
        rest = query;
        if (token.Length <= KeyOffset || token[0] != DirectionOf(query))
        {
            return false;
        }

        Bytes lastKey = token[KeyOffset..].ToArray();
        long revision = BinaryPrimitives.ReadInt64BigEndian(token[1..]);
        rest = query with { Keys = RangePages.After(query, lastKey), Revision = isSigned ? revision : query.Revision };
        // Nothing precedes the first key, and as the end of a range a zero byte would mean all keys.
        return revision > 0 && Holds(query.Keys, lastKey) && !(query.IsDescending && lastKey == query.Keys.Start);
    }

    private static byte DirectionOf(RangeQuery query) => query.IsDescending ? Descending : Ascending;

    private static bool Holds(KeyRange keys, Bytes key)
    {
        bool isOpen = keys.End.Span is [0];
        return key.Span.SequenceCompareTo(keys.Start.Span) >= 0
            && (isOpen || key.Span.SequenceCompareTo(keys.End.Span) < 0);
    }
}
