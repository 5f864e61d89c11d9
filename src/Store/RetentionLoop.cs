using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Host.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Keelson.Store;

/// <summary>Compacts the revisions of a store that are old enough.</summary>
/// <param name="retention">How long revisions stay readable at least.</param>
/// <param name="logger">Logs a failed compaction, whose revisions stay until the next check; optional.</param>
internal sealed class RetentionLoop(IKeelsonStore store, TimeSpan retention, TimeProvider time, ILogger? logger)
{
    /// <summary>Retention is accurate to an eighth of its length, or to a day if that is less.</summary>
    private const int ChecksPerPeriod = 8;

    private static readonly AsyncLocal<bool> IsInside = new();

    /// <summary>
    /// Whether the current call comes from a retention loop. A store of servers needs to know that also behind a
    /// program's wrapper, because other programs share its revisions.
    /// </summary>
    public static bool IsCaller => IsInside.Value;

    /// <summary>Starts on a pool thread, so that nothing of the caller's context is captured.</summary>
    /// <returns>Cancelled when the store is closed.</returns>
    public static CancellationTokenSource Start(IKeelsonStore store, TimeSpan retention, ILogger? logger)
    {
        var stopping = new CancellationTokenSource();
        var loop = new RetentionLoop(store, retention, TimeProvider.System, logger);
        CancellationToken token = stopping.Token;
        ThreadPool.UnsafeQueueUserWorkItem(_ => _ = loop.RunAsync(token), null);
        return stopping;
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        IsInside.Value = true;
        // Compact at the start too: every run of the program may be shorter than the retention.
        await CompactAsync(() => (store as KeyValueStore)?.FindRevision(retention) ?? default, stopping);
        var interval = TimeSpan.FromTicks(
            Math.Clamp(retention.Ticks / ChecksPerPeriod, TimeSpan.TicksPerMillisecond, TimeSpan.TicksPerDay));
        long checks = ((retention.Ticks - 1) / interval.Ticks) + 1;
        // The newest revision at each check. The first one is old enough when the queue is full.
        var seen = new Queue<Revision>([FindNewest()]);
        while (true)
        {
            await Task.Delay(interval, time, stopping);
            seen.Enqueue(FindNewest());
            if (seen.Count > checks)
            {
                await CompactAsync(seen.Dequeue, stopping);
            }
        }
    }

    private Revision FindNewest()
    {
        try
        {
            return store.Revision;
        }
        catch (StoreException exception)
        {
            logger?.NotCompacted(exception, 0);
            return default;
        }
    }

    private async Task CompactAsync(Func<Revision> find, CancellationToken cancellationToken)
    {
        Revision revision = default;
        try
        {
            revision = find();
            if (revision.Value > Math.Max(store.CompactRevision.Value, 0))
            {
                await store.CompactAsync(revision, cancellationToken: cancellationToken);
            }
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested
            && exception is StoreException or ObjectDisposedException or StoreDamageException or DiskException)
        {
            logger?.NotCompacted(exception, revision.Value);
        }
    }
}
