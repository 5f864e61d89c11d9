using Keelson.Base.Tasks;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Writes;

/// <summary>Writes many items of one collection in concurrent transactions, so that they share syncs.</summary>
internal sealed class ItemBatches(IKeelsonStore store, IProgress<long>? progress)
{
    private const int BytesMax = 1 << 20;
    private const int RunningMax = 16;

    private readonly Queue<(Task Write, ItemWrite[] Items)> _running = [];
    private readonly HashSet<Bytes> _unfinished = [];
    private readonly List<ItemWrite> _next = [];
    private long _nextBytes;
    private long _written;

    /// <param name="items">Each with the size of its value.</param>
    /// <returns>Their number.</returns>
    public async Task<long> RunAsync(IAsyncEnumerable<(ItemWrite, int)> items, CancellationToken cancellation)
    {
        try
        {
            await foreach ((ItemWrite item, int bytes) in items.WithCancellation(cancellation))
            {
                if (_unfinished.Contains(item.Key))
                {
                    // A repeated key waits for its earlier value, because concurrent transactions are not ordered.
                    await StartAsync(runningMax: 0, cancellation);
                }
                else if (_next.Count >= CountFitting(item) || _nextBytes + bytes > BytesMax)
                {
                    await StartAsync(RunningMax, cancellation);
                }

                _unfinished.Add(item.Key);
                _next.Add(item);
                _nextBytes += bytes;
            }

            await StartAsync(runningMax: 0, cancellation);
            return _written;
        }
        finally
        {
            // After a failure the caller may close the store, so no write may still be in flight.
            await Task.WhenAll(_running.Select(static each => each.Write)).IgnoreFailure();
        }
    }

    /// <summary>So many that the conditions need not be nested, since etcd logs each conflict of nested ones.</summary>
    private static int CountFitting(ItemWrite item)
    {
        const int Shared = 5;
        int conditions = item.Indexes is { } set ? 2 + set.Declared.Count(static index => index.IsUnique) : 1;
        return (GuardedWrite.FlatMax - Shared) / conditions;
    }

    private async ValueTask StartAsync(int runningMax, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (_next.Count > 0)
        {
            ItemWrite[] items = [.. _next];
            _running.Enqueue((WriteAsync(items, cancellation), items));
            _next.Clear();
            _nextBytes = 0;
        }

        while (_running.Count > runningMax)
        {
            await _running.Peek().Write;
            ItemWrite[] done = _running.Dequeue().Items;
            Array.ForEach(done, item => _unfinished.Remove(item.Key));
            _written += done.Length;
            progress?.Report(_written);
        }
    }

    private async Task WriteAsync(ItemWrite[] items, CancellationToken cancellation)
    {
        try
        {
            await new ItemWriter(store, items).WriteAsync(cancellation);
        }
        catch (StoreException refused) when (items.Length > 1
            && refused.Error is StoreError.TooManyOperations or StoreError.RequestTooLarge)
        {
            await WriteAsync(items[..(items.Length / 2)], cancellation);
            await WriteAsync(items[(items.Length / 2)..], cancellation);
        }
    }
}
