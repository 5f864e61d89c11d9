using Keelson.Store.Host.Proposals;

namespace Keelson.Store;

/// <summary>Reads a long range page by page, all at the revision of the first.</summary>
internal sealed class RangePages(IKeelsonStore store, RangeQuery query)
{
    /// <summary>
    /// A server's page costs a round trip, and etcd counts all remaining keys for it (etcd 3.5, mvcc/index.go:
    /// Revisions).
    /// </summary>
    private const int ServerScale = 64;

    private RangeQuery? _rest = (query ?? throw new ArgumentNullException(nameof(query))) with { CountOnly = false };
    private int _size = RangePaging.FirstSize;
    private int _sizeMax = int.MaxValue;

    private RangeQuery Next => _rest! with { Limit = RangePaging.Limit(_rest.Limit, _size) };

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

    private bool IsTooLarge(StoreException exception) => exception.Error == StoreError.AnswerTooLarge && _size > 1;

    /// <summary>Large values have followed small ones, so all further pages have fewer keys.</summary>
    private void Shrink() => _size = _sizeMax = _size / 2;

    private RangeResult Advance(RangeResult page)
    {
        _size = Math.Min(_sizeMax, RangePaging.NextSize(page.KeyValues, store is IServerStore ? ServerScale : 1));
        _rest = RangePaging.Rest(_rest!, page);
        return page;
    }
}
