using Microsoft.Extensions.Logging;

namespace Keelson.Client.Caches;

/// <summary>Delivers changes to one handler, at the handler's own pace.</summary>
internal sealed class HandlerFeed<T>(IObjectHandler<T> handler, ChangeDetector<T>? detector, ILogger logger)
    where T : KubernetesObject
{
    private readonly DeltaFifo<T> _backlog = new();
    private readonly VersionWatermark _delivered = new();

    public void Add(ObjectKey key, Delta<T> delta) => _backlog.Add(key, delta);

    /// <summary>Marks the end of the cache's initial objects.</summary>
    public void EndInitial() => _backlog.AddMark();

    /// <summary>Waits until the handler has received all initial objects.</summary>
    public Task WaitForInitialAsync(CancellationToken cancellation) => _delivered.WaitAsync(0, cancellation);

    public async Task RunAsync(CancellationToken cancellation)
    {
        // The caller may hold locks that a handler needs.
        await Task.Yield();
        while (true)
        {
            Deltas<T> next = await _backlog.TakeAsync(cancellation);
            if (next == default)
            {
                _delivered.Reach(0);
            }

            foreach (Delta<T> delta in next.List())
            {
                Notify(delta);
            }
        }
    }

    /// <summary>A handler that throws still gets the later changes.</summary>
    private void Notify(Delta<T> delta)
    {
        try
        {
            if (detector is null)
            {
                delta.Notify(handler);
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
