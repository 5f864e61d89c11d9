using Microsoft.Extensions.Logging;

namespace Keelson.Client.Caches;

/// <summary>Delivers changes to one handler, at the handler's own pace.</summary>
internal sealed class HandlerFeed<T>(IObjectHandler<T> handler, ChangeDetector<T>? detector, ILogger logger)
    where T : KubernetesObject
{
    private readonly DeltaFifo<T> _backlog = new();
    private readonly RisingMark _told = new();

    public void Add(ObjectKey key, Delta<T> delta) => _backlog.Add(key, delta);

    /// <summary>Marks the end of the cache's initial objects.</summary>
    public void EndInitial() => _backlog.AddMark();

    /// <summary>Waits until the handler has received all initial objects.</summary>
    public Task WaitForInitialAsync(CancellationToken cancellation) => _told.WaitAsync(0, cancellation);

    public async Task RunAsync(CancellationToken cancellation)
    {
        // The caller may hold locks that a handler needs.
        await Task.Yield();
        while (true)
        {
            Deltas<T> next = await _backlog.TakeAsync(cancellation);
            if (next == default)
            {
                _told.Reach(0);
            }

            foreach (Delta<T> delta in next.List())
            {
                Tell(delta);
            }
        }
    }

    /// <summary>A handler that throws still gets the later changes.</summary>
    private void Tell(Delta<T> delta)
    {
        try
        {
            if (detector is null)
            {
                delta.Tell(handler);
            }
            else
            {
                detector.Call(handler, delta);
            }
        }
        catch (Exception exception)
        {
            logger.HandlerFailed(exception, handler.GetType().Name);
        }
    }
}
