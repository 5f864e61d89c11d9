using Microsoft.Extensions.Logging;

namespace Keelson.Client.Queues;

/// <summary>Takes keys from a queue and processes each; keys that fail are retried with backoff.</summary>
/// <param name="queue">Supplies the keys.</param>
/// <param name="work">Called with one key at a time by each worker, and never twice at once with the same.</param>
/// <param name="logger">Logs failures.</param>
public sealed class Workers<TKey>(Workqueue<TKey> queue, Func<TKey, CancellationToken, Task> work, ILogger logger)
    where TKey : notnull
{
    /// <summary>Works until it is cancelled, or until the queue is shut down and empty.</summary>
    public async Task RunAsync(int count, CancellationToken cancellation)
    {
        Task[] workers = [.. Enumerable.Range(0, count).Select(_ => WorkAsync(cancellation))];
        foreach (Task worker in workers)
        {
            await worker;
        }
    }

    private async Task WorkAsync(CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                await WorkAsync(await queue.TakeAsync(cancellation), cancellation);
            }
        }
        catch (OperationCanceledException)
        {
            // The caller has cancelled, or the queue is shut down and empty.
        }
    }

    private async Task WorkAsync(TKey key, CancellationToken cancellation)
    {
        try
        {
            await work(key, cancellation);
            queue.Forget(key);
        }
        catch (Exception exception) when (!cancellation.IsCancellationRequested)
        {
            logger.WorkFailed(key.ToString() ?? "", exception.Message);
            queue.AddRateLimited(key);
        }
        finally
        {
            queue.Done(key);
        }
    }
}
