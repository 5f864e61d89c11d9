namespace Keelson.Store;

/// <summary>Splits a long range into pages.</summary>
internal static class RangePaging
{
    public const int FirstSize = 16;

    /// <summary>
    /// Limits a page's memory, since large values may follow small ones. Larger pages would save at most a tenth per
    /// key.
    /// </summary>
    private const int SizeMax = 64;

    private const int PageBytes = 256 * 1024;

    /// <summary>The limit of the next page, which is the caller's if that is smaller. 0 is no limit.</summary>
    public static int Limit(int limit, int pageSize) => limit == 0 ? pageSize : Math.Min(limit, pageSize);

    /// <summary>As many keys as fit into a page, if the next ones are as large as these.</summary>
    /// <param name="scale">How many times larger than usual the page may be.</param>
    public static int NextSize(IReadOnlyList<KeyValue> page, int scale = 1)
    {
        long bytes = 1;
        foreach (KeyValue found in page)
        {
            bytes += found.Key.Length + found.Value.Length;
        }

        return (int)Math.Clamp(scale * PageBytes * (long)page.Count / bytes, 1, scale * SizeMax);
    }

    /// <summary>What is left to read after a page; null if nothing is.</summary>
    public static RangeQuery? Rest(RangeQuery query, RangeResult page)
    {
        bool isEnough = query.Limit != 0 && query.Limit == page.KeyValues.Count;
        return !page.More || isEnough ? null : query with
        {
            Keys = After(query.Keys, page.KeyValues[^1].Key),
            Revision = query.Revision ?? page.Revision,
            Limit = query.Limit == 0 ? 0 : query.Limit - page.KeyValues.Count,
        };
    }

    /// <summary>The part of a range after one of its keys.</summary>
    public static KeyRange After(KeyRange keys, Bytes key)
    {
        // The next key in order is the same one with a zero byte at its end.
        byte[] next = new byte[key.Length + 1];
        key.Span.CopyTo(next);
        return KeyRange.Between(next, keys.End);
    }
}
