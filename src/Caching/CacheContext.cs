using Keelson.Store;
using Microsoft.Extensions.Logging;

namespace Keelson.Caching;

/// <summary>What all parts of one cache share.</summary>
/// <param name="Stopping">Cancelled when the cache is disposed.</param>
internal sealed record CacheContext(
    IKeelsonStore Store, KeelsonCacheOptions Options, TimeProvider Time, ILogger Logger, CancellationToken Stopping)
{
    /// <summary>How long a reader waits for the store before it does without. Most elections take less.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>The time in milliseconds since 1970, in which the instances tell each other deadlines.</summary>
    public long Now => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Makes a call that is not worth waiting for as long as the store would.</summary>
    /// <exception cref="TimeoutException">The store has not responded in time.</exception>
    public async Task<T> CallBrieflyAsync<T>(Func<CancellationToken, Task<T>> call)
    {
        using var timeout = new CancellationTokenSource(Patience, Time);
        try
        {
            return await call(timeout.Token);
        }
        catch (Exception exception) when (timeout.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"expected the store's response within {Patience.TotalSeconds} s, found none", exception);
        }
    }

    /// <summary>
    /// Starts a loop, which must not keep the trace and scopes of the request that happens to start it.
    /// </summary>
    public void Start(Func<Task> loop)
    {
        using (ExecutionContext.SuppressFlow())
        {
            _ = Task.Run(loop, Stopping);
        }
    }
}
