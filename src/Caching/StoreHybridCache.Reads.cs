using Keelson.Base.Identity;
using Microsoft.Extensions.Caching.Hybrid;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace Keelson.Caching;

// Reads: from memory, from the store, or from the factory. Trouble with the store fails none of them.
internal sealed partial class StoreHybridCache
{
    /// <summary>How often a value is offered to the store when the removals of other values get in its way.</summary>
    private const int AttemptsMax = 3;

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return FindInMemory<T>(key, CacheRequest.FlagsOf(options, _defaults)) is { } found
            ? new ValueTask<T>(found.Take())
            : MissAsync(new CacheRequest(key, tags, options, _defaults), state, factory, cancellationToken);
    }

    private CachedValue<T>? FindInMemory<T>(string? key, HybridCacheEntryFlags flags)
    {
        long now = _context.Time.GetTimestamp();
        return key is not null && (flags & DisableLocalCacheRead) == 0 && _feed.IsCurrent(now)
            ? _copies.Find<T>(key, now)
            : null;
    }

    private async ValueTask<T> MissAsync<TState, T>(
        CacheRequest request,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        CancellationToken cancellation)
    {
        if (!IsCacheable(request))
        {
            return request.Has(DisableUnderlyingData) ? default! : await factory(state, cancellation);
        }

        await StartAsync().WaitAsync(cancellation);
        CachedValue<T> loaded = await _loads.JoinAsync(
            request,
            () => FindInMemory<T>(request.Key, request.Flags),
            (copy, abandoned) => LoadAsync(request, copy, () => factory(state, abandoned)),
            cancellation);
        return loaded.Take();
    }

    private async Task<CachedValue<T>> LoadAsync<T>(CacheRequest request, LocalCopy copy, Func<ValueTask<T>> create)
    {
        (bool hasFailed, SharedEntry? entry) =
            request.Has(DisableDistributedCacheRead) ? (false, null) : await ReadAsync(copy);
        if (entry is not null && Decode(entry, _serializers.Of<T>()) is { } read)
        {
            Keep(request, copy, read, entry.Payload.Length, TimeSpan.FromMilliseconds(entry.Deadline - _context.Now));
            return read;
        }

        if (request.Has(DisableUnderlyingData))
        {
            return new CachedValue<T>(default!);
        }

        T value = await create();
        byte[] bytes = _serializers.Serialize(value);
        var created = CachedValue<T>.Of(value, bytes, _serializers.Of<T>());
        if (Fits(bytes))
        {
            if (!request.Has(DisableDistributedCacheWrite) && request.Lifetime > TimeSpan.Zero)
            {
                await PublishAsync(request, copy, ToEntry(request, bytes));
            }

            // The store may have another value, which all instances must serve again soon after an outage.
            Keep(request, copy, created, bytes.Length, hasFailed ? _context.Options.StalenessMax : null);
        }

        return created;
    }

    /// <summary>Null if the entry is not of this type, as after a change of the program.</summary>
    private CachedValue<T>? Decode<T>(SharedEntry entry, IHybridCacheSerializer<T> serializer)
    {
        try
        {
            return CachedValue<T>.Read(entry.Payload, serializer);
        }
        catch (Exception exception)
        {
            _context.Logger.EntryNotRead(exception);
            return null;
        }
    }

    /// <summary>The entry is null if the store has no valid one, or cannot say.</summary>
    private async Task<(bool HasFailed, SharedEntry? Entry)> ReadAsync(LocalCopy copy)
    {
        if (!_feed.IsStoreReachable)
        {
            return (true, null);
        }

        try
        {
            SharedEntry? valid = await _context.CallBrieflyAsync(async timeout =>
            {
                (SharedEntry? entry, Revision written, Revision read) = await _entries.ReadAsync(copy.Key, timeout);
                _copies.Date(copy, read);
                if (entry is null || entry.Payload.Length > _defaults.MaximumPayloadBytes)
                {
                    return null;
                }

                // Its writer may have given it other tags. The place must notice their removals before they are read.
                _copies.AddTags(copy, entry.Tags);
                return !_removals.IsOwed(copy) && await _entries.AreTagsIntactAsync(entry, written, timeout)
                    ? entry
                    : null;
            });
            return (false, valid);
        }
        catch (Exception exception)
        {
            _context.Logger.EntryNotRead(exception);
            return (true, null);
        }
    }

    /// <summary>Writes a factory's value to the store, unless a removal has concerned it meanwhile.</summary>
    private async Task PublishAsync(CacheRequest request, LocalCopy copy, SharedEntry entry)
    {
        // A call that reads no cache is there to replace the value, as SetAsync is.
        bool overwrites = request.Has(DisableLocalCacheRead | DisableDistributedCacheRead);
        try
        {
            bool hasRoom = !copy.IsOfPause && await OfferAsync(copy, entry, overwrites);
            if (overwrites && !hasRoom)
            {
                // The earlier value must not stay in place of one that cannot be stored.
                await _context.CallBrieflyAsync(async timeout =>
                {
                    await RemoveAsync(request.Key, timeout);
                    return true;
                });
            }
        }
        catch (Exception exception)
        {
            _context.Logger.EntryNotWritten(exception);
        }
    }

    /// <returns>False if the store has no room for the entry.</returns>
    private async Task<bool> OfferAsync(LocalCopy copy, SharedEntry entry, bool overwrites)
    {
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            // This comes first: a pause that it includes has outdated the copy by then.
            Revision followed = _feed.Followed;
            if (!_feed.IsStoreReachable || _copies.IsOutdated(copy))
            {
                break;
            }

            (bool IsWritten, Revision Revision)? outcome = await _context.CallBrieflyAsync(
                timeout => _entries.OfferAsync(copy, entry, followed, overwrites, timeout));
            if (outcome is not (var isWritten, var revision))
            {
                return false;
            }

            if (isWritten)
            {
                if (overwrites)
                {
                    NoteOverwrite(copy, revision);
                }

                break;
            }

            // Many subjects share a fence. The watch tells whether a removal was about this value.
            await _context.CallBrieflyAsync(timeout => _feed.ReachAsync(revision, timeout));
            if (!_copies.IsOutdated(copy))
            {
                _copies.Date(copy, revision);
            }
        }

        return true;
    }
}
