using Microsoft.Extensions.Caching.Hybrid;

namespace Keelson.Caching;

/// <summary>
/// Lets callers that miss the same key share one load. It is cancelled when all of them have cancelled. Nobody joins a
/// load that a removal has overtaken.
/// </summary>
internal sealed class SharedLoads(CacheContext context, LocalCopies copies, RemovalFeed feed)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Key, HybridCacheEntryFlags Flags, Type Type), RunningLoad> _joinable = [];

    /// <param name="find">Looks into the memory again, since a load may have ended after the caller's miss.</param>
    public async Task<CachedValue<T>> JoinAsync<T>(
        CacheRequest request,
        Func<CachedValue<T>?> find,
        Func<LocalCopy, CancellationToken, Task<CachedValue<T>>> load,
        CancellationToken cancellation)
    {
        (string, HybridCacheEntryFlags, Type) name = (request.Key, request.Flags, typeof(T));
        RunningLoad? running;
        lock (_gate)
        {
            if (!_joinable.TryGetValue(name, out running) || !MayJoin(running))
            {
                if (find() is { } found)
                {
                    return found;
                }

                running = _joinable[name] = Start(copies.Reserve(request), load);
            }

            running.Callers++;
        }

        try
        {
            return await ((Task<CachedValue<T>>)running.Result).WaitAsync(cancellation);
        }
        finally
        {
            if (Leave(name, running) && !running.Result.IsCompleted)
            {
                await running.Abandoned.CancelAsync();
            }
        }
    }

    private RunningLoad Start<T>(LocalCopy copy, Func<LocalCopy, CancellationToken, Task<T>> load)
    {
        var abandoned = new CancellationTokenSource();
        // On the pool, the load holds neither the lock nor the synchronization context of its first caller.
        return new RunningLoad(copy, abandoned, Task.Run(async () =>
        {
            try
            {
                return await load(copy, abandoned.Token);
            }
            finally
            {
                copies.Release(copy);
            }
        }));
    }

    /// <summary>While removals may go unnoticed, a load gets no older than the memory would.</summary>
    private bool MayJoin(RunningLoad running) =>
        !running.Result.IsCompleted && !copies.IsOutdated(running.Copy)
        && (feed.IsCurrent(context.Time.GetTimestamp())
            || context.Time.GetElapsedTime(running.Copy.Since) < context.Options.StalenessMax);

    /// <returns>Whether this was the last caller.</returns>
    private bool Leave((string, HybridCacheEntryFlags, Type) name, RunningLoad running)
    {
        lock (_gate)
        {
            running.Callers--;
            if (running.Callers == 0 && _joinable.GetValueOrDefault(name) == running)
            {
                _joinable.Remove(name);
            }

            return running.Callers == 0;
        }
    }

    private sealed class RunningLoad(LocalCopy copy, CancellationTokenSource abandoned, Task result)
    {
        public LocalCopy Copy => copy;

        /// <summary>It has no timer, and a factory may keep its token, so it is not disposed.</summary>
        public CancellationTokenSource Abandoned => abandoned;

        public Task Result => result;

        public int Callers { get; set; }
    }
}
