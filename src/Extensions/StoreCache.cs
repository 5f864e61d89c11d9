using System.Buffers;
using System.Collections.Concurrent;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Logging;

namespace Keelson.Extensions;

/// <summary>
/// A cache in a store. Each entry has its expiry in front of its value, so that it ends to the millisecond, and a lease
/// that deletes it later.
/// </summary>
internal sealed class StoreCache(IKeelsonStore store, string prefix, TimeProvider time, ILogger logger)
    : IBufferDistributedCache
{
    private readonly CacheLeases _leases = new();
    private readonly SpaceGuard _space = new(store, time, (_, shortage) => logger.NoRoomForEntries(shortage));

    /// <summary>Entries whose deadline is being moved, so that only one of many readers does it.</summary>
    private readonly ConcurrentDictionary<string, bool> _touched = new();

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    private CacheCaller SyncCaller => new(store, Waits: true, default);

    public byte[]? Get(string key) => CallerThread.Wait(() => GetAsync(SyncCaller, key));

    public Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        GetAsync(AsyncCaller(token), key).AsTask();

    public bool TryGet(string key, IBufferWriter<byte> destination) =>
        CallerThread.Wait(() => TryGetAsync(SyncCaller, key, destination));

    public ValueTask<bool> TryGetAsync(
        string key, IBufferWriter<byte> destination, CancellationToken token = default) =>
        TryGetAsync(AsyncCaller(token), key, destination);

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options)
    {
        ArgumentNullException.ThrowIfNull(value);
        Set(key, new ReadOnlySequence<byte>(value), options);
    }

    public Task SetAsync(
        string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return SetAsync(key, new ReadOnlySequence<byte>(value), options, token).AsTask();
    }

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
        CallerThread.Wait(() => SetAsync(SyncCaller, key, value, options));

    public ValueTask SetAsync(
        string key,
        ReadOnlySequence<byte> value,
        DistributedCacheEntryOptions options,
        CancellationToken token = default) =>
        SetAsync(AsyncCaller(token), key, value, options);

    public void Refresh(string key) => CallerThread.Wait(() => RefreshAsync(SyncCaller, key));

    public Task RefreshAsync(string key, CancellationToken token = default) =>
        RefreshAsync(AsyncCaller(token), key).AsTask();

    public void Remove(string key) => CallerThread.Wait(() => RemoveAsync(SyncCaller, key));

    public Task RemoveAsync(string key, CancellationToken token = default) =>
        RemoveAsync(AsyncCaller(token), key).AsTask();

    private static ReadOnlyMemory<byte> Payload(KeyValue entry) => entry.Value.Memory[CacheExpiry.Length..];

    private CacheCaller AsyncCaller(CancellationToken cancellation) => new(store, Waits: false, cancellation);

    private async ValueTask<byte[]?> GetAsync(CacheCaller caller, string key) =>
        await FindAsync(caller, key) is { } entry ? Payload(entry).ToArray() : null;

    private async ValueTask<bool> TryGetAsync(CacheCaller caller, string key, IBufferWriter<byte> destination)
    {
        KeyValue? entry = await FindAsync(caller, key);
        if (entry is not null)
        {
            destination.Write(Payload(entry).Span);
        }

        return entry is not null;
    }

    private async ValueTask SetAsync(
        CacheCaller caller, string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(options);
        var expiry = CacheExpiry.From(options, time.GetUtcNow());
        if (expiry.IsExpired(Now))
        {
            await RemoveAsync(caller, key);
            return;
        }

        using SpaceClaim claim = await ClaimAsync(caller, key.Length + value.Length);
        if (claim.Shortage is { } shortage)
        {
            // The earlier value must not stay. Once it is gone, further deletions add nothing to the history.
            await RemoveAsync(caller, key);
            throw StoreException.Because(StoreError.NoSpace, shortage);
        }

        byte[] entry = new byte[CacheExpiry.Length + value.Length];
        expiry.Write(entry);
        value.CopyTo(entry.AsSpan(CacheExpiry.Length));
        await WriteAsync(
            caller, expiry, options => new Transaction { Then = [Operation.Put(prefix + key, entry, options)] });
    }

    private async ValueTask RemoveAsync(CacheCaller caller, string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        await caller.DeleteAsync(KeyRange.Single(prefix + key));
    }

    /// <summary>Reads an entry and moves its deadline; null if there is none or it has expired.</summary>
    private async ValueTask<KeyValue?> FindAsync(CacheCaller caller, string key)
    {
        KeyValue? entry = await ReadAsync(caller, key);
        if (entry is null || CacheExpiry.Read(entry.Value.Span).Touch(Now) is not { } later
            || !_touched.TryAdd(key, true))
        {
            return entry;
        }

        try
        {
            await MoveAsync(caller, entry, later);
        }
        catch (StoreException)
        {
            // The store is full or busy. The entry can be read all the same, and the next reader tries again.
        }
        finally
        {
            _touched.TryRemove(key, out _);
        }

        return entry;
    }

    /// <summary>A refresh only moves the deadline, so it neither skips that nor hides a failure.</summary>
    private async ValueTask RefreshAsync(CacheCaller caller, string key)
    {
        if (await ReadAsync(caller, key) is { } entry && CacheExpiry.Read(entry.Value.Span).Touch(Now) is { } later)
        {
            await MoveAsync(caller, entry, later);
        }
    }

    /// <summary>The entry as the last completed call of any instance left it; null if expired or garbage.</summary>
    private async ValueTask<KeyValue?> ReadAsync(CacheCaller caller, string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        caller.Cancellation.ThrowIfCancellationRequested();
        KeyValue? entry = await caller.GetAsync(prefix + key);
        return entry is null || !CacheExpiry.IsEntry(entry.Value.Span)
            || CacheExpiry.Read(entry.Value.Span).IsExpired(Now)
                ? null
                : entry;
    }

    /// <summary>Moves the deadline of an entry, unless somebody has set or removed it since it was read.</summary>
    private async ValueTask MoveAsync(CacheCaller caller, KeyValue entry, CacheExpiry expiry)
    {
        using SpaceClaim claim = await ClaimAsync(caller, entry.Key.Length + entry.Value.Length);
        if (claim.Shortage is { } shortage)
        {
            throw StoreException.Because(StoreError.NoSpace, shortage);
        }

        byte[] moved = entry.Value.Memory.ToArray();
        expiry.Write(moved);
        await WriteAsync(caller, expiry, options => new Transaction
        {
            When = [Condition.Unchanged(entry.Key, entry.ModRevision)],
            Then = [Operation.Put(entry.Key, moved, options)],
        });
    }

    private ValueTask<SpaceClaim> ClaimAsync(CacheCaller caller, long bytes) =>
        _space.ClaimAsync(SpaceUse.Entries, bytes, new StoreCaller(caller.Cancellation, caller.Waits));

    private async ValueTask WriteAsync(CacheCaller caller, CacheExpiry expiry, Func<PutOptions, Transaction> put)
    {
        if (expiry.Deadline == CacheExpiry.Never)
        {
            await caller.TransactAsync(put(new PutOptions()));
            return;
        }

        try
        {
            await WriteWithLeaseAsync();
        }
        catch (StoreException exception) when (exception.Error == StoreError.LeaseNotFound)
        {
            _leases.Forget();
            await WriteWithLeaseAsync();
        }

        async ValueTask WriteWithLeaseAsync() => await caller.TransactAsync(
            put(new PutOptions { Lease = await _leases.TakeAsync(caller, expiry.Deadline, Now) }));
    }
}
