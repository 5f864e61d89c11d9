using Keelson.Base.Tasks;

namespace Keelson.Base.Net;

/// <summary>Tries several ways to connect, each with a head start over the next (RFC 8305, section 5).</summary>
internal static class AttemptRace
{
    /// <summary>The first connection that succeeds. All others are closed.</summary>
    /// <param name="attempts">At least one. The next begins early when one fails.</param>
    /// <param name="explain">Chooses what to throw from the failures, which are in the order of the attempts.</param>
    public static async Task<T> RunAsync<T>(
        IReadOnlyList<Func<CancellationToken, Task<T>>> attempts,
        TimeSpan headStart,
        Func<Exception[], Exception> explain,
        CancellationToken cancellation)
        where T : IDisposable
    {
        using var decided = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        List<Task<T>> begun = [];
        List<Task<T>> running = [];
        try
        {
            while (begun.Count < attempts.Count || running.Count > 0)
            {
                if (begun.Count < attempts.Count)
                {
                    begun.Add(attempts[begun.Count](decided.Token));
                    running.Add(begun[^1]);
                }

                TimeSpan wait = begun.Count < attempts.Count ? headStart : Timeout.InfiniteTimeSpan;
                Task first = await Task.WhenAny([.. running, Task.Delay(wait, decided.Token)]);
                cancellation.ThrowIfCancellationRequested();
                if (first is Task<T> ended && running.Remove(ended) && ended is { Exception: null, IsCanceled: false })
                {
                    return await ended;
                }
            }

            throw explain([.. begun.Select(static each => each.Exception?.InnerException ?? new TimeoutException())]);
        }
        finally
        {
            await decided.CancelAsync();
            await Task.WhenAll(running.Select(CloseAsync));
        }
    }

    private static async Task CloseAsync<T>(Task<T> loser)
        where T : IDisposable
    {
        // Nobody needs this connection any more, so its failure means nothing.
        await loser.IgnoreFailure();
        if (loser.IsCompletedSuccessfully)
        {
            (await loser).Dispose();
        }
    }
}
