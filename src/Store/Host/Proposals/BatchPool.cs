using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Proposals;

/// <summary>Reusable batches: the commit loop takes them and the apply loop returns them.</summary>
/// <param name="observer">Notified of how long each request took to apply; optional.</param>
/// <param name="bytesMax">The maximum size of a batch with several requests.</param>
internal sealed class BatchPool(IStoreObserver? observer = null, int bytesMax = BatchLayout.BatchBytesMax)
{
    private const int KeptMax = 64;

    private readonly Lock _lock = new();
    private readonly Stack<Batch> _kept = new();

    public Batch Rent()
    {
        lock (_lock)
        {
            if (_kept.TryPop(out Batch? batch))
            {
                return batch;
            }
        }

        return new Batch(observer, bytesMax);
    }

    public void Return(Batch batch)
    {
        batch.Clear();
        lock (_lock)
        {
            if (_kept.Count < KeptMax)
            {
                _kept.Push(batch);
            }
        }
    }
}
