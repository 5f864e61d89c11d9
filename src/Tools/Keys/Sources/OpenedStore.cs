using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Store.Host.Local;

namespace Keelson.Tools.Keys.Sources;

/// <summary>A store that a command works on, of whichever kind.</summary>
/// <param name="close">Closes it, and removes what was made for it.</param>
internal sealed class OpenedStore(IKeelsonStore store, Func<ValueTask> close) : IAsyncDisposable
{
    public IKeelsonStore Store => store;

    /// <summary>Whether it is a closed directory or a backup, in which nothing changes and no time passes.</summary>
    public bool IsAtRest { get; init; }

    /// <summary>The whole seconds that a lease has left, at least one; 0 if it has ended.</summary>
    public async ValueTask<long> ReadTtlSecondsAsync(LeaseId lease, CancellationToken stop)
    {
        TimeSpan? left = IsAtRest
            ? ((KeyValueStore)store).GetLeaseTimeAtStop(lease)
            : await store.GetLeaseTimeToLiveAsync(lease, stop);
        return left is { } time ? Math.Max(1, (long)Math.Ceiling(time.TotalSeconds)) : 0;
    }

    /// <summary>The watch of a store at rest ends with its history.</summary>
    public IAsyncEnumerable<WatchBatch> WatchAsync(KeyRange keys, Revision from, CancellationToken stop) => IsAtRest
        ? ((ILocalStore)store).WatchInPartsAsync(keys, from, stop).Select(ProgramStore.Decode)
        : store.WatchAsync(keys, from, cancellation: stop);

    public ValueTask DisposeAsync() => close();
}
