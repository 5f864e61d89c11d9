using System.Buffers.Binary;
using System.Buffers.Text;
using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>A continuation token: the direction, the revision of the list and the last key, in base64url.</summary>
internal static class PageToken
{
    private const byte Ascending = 1;
    private const byte Descending = 2;
    private const int KeyOffset = 1 + sizeof(long);

    public static string Create(RangeQuery query, Revision revision, Bytes lastKey)
    {
        byte[] token = new byte[KeyOffset + lastKey.Length];
        token[0] = DirectionOf(query);
        BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(1), revision.Value);
        lastKey.Span.CopyTo(token.AsSpan(KeyOffset));
        return Base64Url.EncodeToString(token);
    }

    /// <returns>False if the text is not a token, or points outside the query's keys.</returns>
    public static bool TryContinue(RangeQuery query, string text, out RangeQuery rest)
    {
        rest = query;
        if (!Base64Url.IsValid(text))
        {
            return false;
        }

        byte[] token = Base64Url.DecodeFromChars(text);
        if (token.Length <= KeyOffset || token[0] != DirectionOf(query))
        {
            return false;
        }

        Bytes lastKey = token[KeyOffset..];
        long revision = BinaryPrimitives.ReadInt64BigEndian(token.AsSpan(1));
        rest = query with { Keys = RangePages.After(query, lastKey), Revision = revision };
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
