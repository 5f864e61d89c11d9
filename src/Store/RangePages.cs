using Keelson.Store.Host.Proposals;

namespace Keelson.Store;

/// <summary>Reads a long range page by page, all at the revision of the first.</summary>
internal sealed class RangePages(IKeelsonStore store, RangeQuery query)
{
    private const int FirstSize = 16;

    /// <summary>
    /// Limits a page's memory, since large values may follow small ones. Larger pages would save at most a tenth per
    /// key.
    /// </summary>
    private const int SizeMax = 64;

    private const int PageBytes = 256 * 1024;

    /// <summary>
    /// A server's page costs a round trip, and etcd counts all remaining keys for it (etcd 3.5, mvcc/index.go:
    /// Revisions).
    /// </summary>
    private const int ServerScale = 64;

    private RangeQuery? _rest = (query ?? throw new ArgumentNullException(nameof(query))) with { CountOnly = false };
    private int _size = FirstSize;
    private int _sizeMax = int.MaxValue;

    /// <summary>Whether each page shows the newest revision instead.</summary>
    public bool ReadsNewest { get; init; }

    private RangeQuery Next => _rest! with { Limit = _rest.Limit == 0 ? _size : Math.Min(_rest.Limit, _size) };

    /// <summary>A local read; null after the last page.</summary>
    public RangeResult? Read()
    {
        try
        {
            return _rest is null ? null : Advance(store.Range(Next));
        }
        catch (StoreException exception) when (IsTooLarge(exception))
        {
            Shrink();
            return Read();
        }
    }

    /// <summary>A linearizable read; null after the last page.</summary>
    public async ValueTask<RangeResult?> ReadAsync(CancellationToken cancellation)
    {
        if (_rest is null)
        {
            return null;
        }

        try
        {
            return Advance(await LatestReads.RangeAsync(store, Next, new StoreCaller(cancellation)));
        }
        catch (StoreException exception) when (IsTooLarge(exception))
        {
            Shrink();
            return await ReadAsync(cancellation);
        }
    }

    /// <summary>As many keys as fit into a page of this store, if the next ones are as large as these.</summary>
    public static int NextSize(IKeelsonStore store, IReadOnlyList<KeyValue> page) =>
        NextSize(page, store is IServerStore ? ServerScale : 1);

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

    /// <summary>A program's own store, written before there were descending reads, would ignore the wish.</summary>
    /// <exception cref="NotSupportedException">It has.</exception>
    public static void RequireOrder(RangeQuery query, RangeResult page)
    {
        if (query.IsDescending && page.KeyValues is [var first, .., var last]
            && first.Key.Span.SequenceCompareTo(last.Key.Span) < 0)
        {
            throw new NotSupportedException(
                "expected descending keys, found ascending ones: this IKeelsonStore must honour IsDescending");
        }
    }

    /// <summary>The part of a query's range that follows one of its keys.</summary>
    public static KeyRange After(RangeQuery query, Bytes key)
    {
        KeyRange keys = query.Keys;
        if (query.IsDescending)
        {
            return KeyRange.Between(keys.Start, key);
        }

        // The next key in order is the same one with a zero byte at its end.
        byte[] next = new byte[key.Length + 1];
        key.Span.CopyTo(next);
        return KeyRange.Between(next, keys.End);
    }

    /// <summary>What is left to read after a page; null if nothing is.</summary>
    private RangeQuery? Rest(RangeQuery query, RangeResult page)
    {
        bool isEnough = query.Limit != 0 && query.Limit == page.KeyValues.Count;
        return !page.More || isEnough ? null : query with
        {
            Keys = After(query, page.KeyValues[^1].Key),
            Revision = ReadsNewest ? query.Revision : query.Revision ?? page.Revision,
            Limit = query.Limit == 0 ? 0 : query.Limit - page.KeyValues.Count,
        };
    }

    private bool IsTooLarge(StoreException exception) => exception.Error == StoreError.AnswerTooLarge && _size > 1;

    /// <summary>Large values have followed small ones, so all further pages have fewer keys.</summary>
    private void Shrink() => _size = _sizeMax = _size / 2;

    private RangeResult Advance(RangeResult page)
    {
        RequireOrder(_rest!, page);
        _size = Math.Min(_sizeMax, NextSize(store, page.KeyValues));
        _rest = Rest(_rest!, page);
        return page;
    }
}
