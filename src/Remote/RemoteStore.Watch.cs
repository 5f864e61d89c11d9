using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Remote.Calls;
using Keelson.Store;
using Keelson.Store.Host.Threads;

namespace Keelson.Remote;

// Watches.
public sealed partial class RemoteStore
{
    private readonly Lock _beginning = new();

    /// <summary>
    /// Completes when all watches "from now on" know their first revision. Writes wait for that, so that a program sees
    /// its own write in a watch that it began before, as it does with an embedded store.
    /// </summary>
    private volatile Task _watchesBegun = Task.CompletedTask;

    /// <inheritdoc/>
    public async IAsyncEnumerable<WatchBatch> WatchAsync(
        KeyRange keys,
        Revision? from = null,
        WatchChangesOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        if (keys == default)
        {
            throw new StoreException(StoreError.EmptyKey);
        }

        Revision first = from is { Value: not 0 } given ? given : await FindNextRevisionAsync(keys, cancellation);
        using var watch = new RemoteWatch(_servers, keys, first, options);
        while (true)
        {
            // Needed for each batch, because the consumer continues the enumeration on its own thread.
            await CallerThread.LeaveAsync();
            yield return await watch.ReadAsync(cancellation);
        }
    }

    private async ValueTask<Revision> FindNextRevisionAsync(KeyRange keys, CancellationToken cancellation)
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_beginning)
        {
            _watchesBegun = Task.WhenAll(_watchesBegun, begun.Task);
        }

        try
        {
            await CallerThread.LeaveAsync();
            return (await RangeAsync(RemoteCall.ProbeOf(keys), cancellation)).Revision.Next();
        }
        finally
        {
            begun.SetResult();
        }
    }

    private async ValueTask<byte[]> WriteAfterWatchesAsync(RemoteCall call, CancellationToken cancellation)
    {
        await _watchesBegun.WaitAsync(cancellation);
        return await _servers.CallAsync(call, cancellation);
    }
}
