using System.Runtime.CompilerServices;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Local;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.Store.Watch;

namespace Keelson.Store;

// What `keelson keys` asks of a store. Reads are local, so that a replica without a majority can be examined too.
public sealed partial class KeyValueStore : ILocalStore
{
    /// <summary>A page of keys ends with the one that makes it reach this size.</summary>
    private const int LocalPageBytes = 1 << 20;

    private LocalListener? _listener;

    LocalHello ILocalStore.Hello => new(_options.LocalAccess, Revision, CompactRevision);

    long ILocalStore.RequestBytesMax => _options.LocalAccess == LocalAccessMode.ReadWrite
        ? _requestBytesMax
        : Math.Min(_requestBytesMax, _options.RequestBytesMax);

    /// <summary>The time that a lease had left when its store stopped, however long a read of it takes.</summary>
    internal TimeSpan? GetLeaseTimeAtStop(LeaseId id) => Read<TimeSpan?>(engine =>
        engine.Readers.TryGetLease(id, keys: null, out LeaseEntry lease)
            ? TimeSpan.FromMilliseconds(lease.DeadlineMilliseconds - engine.State.ClusterTimeMilliseconds)
            : null);

    async ValueTask<Revision> ILocalStore.CallAsync(
        LocalMessage kind, ProtoBuffer request, ProtoBuffer response, CancellationToken cancellation) => kind switch
        {
            LocalMessage.Range => Read(engine => ServeRange(engine, request, response)),
            LocalMessage.LeaseTimeToLive => ServeTimeToLive(request, response),
            LocalMessage.Txn or LocalMessage.LeaseGrant when _options.LocalAccess != LocalAccessMode.ReadWrite =>
                throw new StoreException(
                    $"expected {nameof(StoreOptions.LocalAccess)}={LocalAccessMode.ReadWrite} in the program, found "
                    + $"{_options.LocalAccess}: set that, or import while the program is stopped",
                    StoreError.PermissionDenied),
            LocalMessage.Txn => await ServeTxnAsync(request, response, new StoreCaller(cancellation)),
            LocalMessage.LeaseGrant => await ServeGrantAsync(request, response, cancellation),
            _ => throw new StoreException(StoreError.Malformed),
        };

    async IAsyncEnumerable<WatchPart> ILocalStore.WatchInPartsAsync(
        KeyRange keys, Revision from, [EnumeratorCancellation] CancellationToken cancellation)
    {
        Revision next = from > 0 ? from : Revision.Next();
        while (!IsReadOnly || next <= Revision)
        {
            using WatchSubscription subscription = await SubscribeAsync(cancellation);
            subscription.ReadsLargeRevisions = true;
            subscription.Create(new WatchRequest
            {
                Key = keys.Start,
                RangeEnd = keys.End,
                StartRevision = next,
                ProgressNotify = true,
            });
            while (await WaitForItemsAsync(subscription, next, cancellation))
            {
                while (subscription.TryTake(out WatchItem? item))
                {
                    foreach (WatchPart part in WatchPart.Of(subscription, item))
                    {
                        next = Math.Max(next, part.Covered.Next());
                        yield return part;
                    }
                }
            }

            if (!IsReadOnly)
            {
                await WaitToResumeAsync(cancellation);
            }
        }
    }

    /// <summary>A store that cannot listen is closed, since the option must not be ignored.</summary>
    private void ListenLocally()
    {
        try
        {
            _listener = new LocalListener(_directory, this);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>False at the end of the stream, or of a read-only store's history.</summary>
    private async ValueTask<bool> WaitForItemsAsync(
        WatchSubscription subscription, Revision next, CancellationToken cancellation)
    {
        if (!IsReadOnly)
        {
            return await subscription.WaitAsync(cancellation);
        }

        // Only progress shows that no event is left, and a request for it is dropped while the watch catches up.
        subscription.RequestProgress();
        await Task.Delay(RetryDelays.UntilThreadActs, cancellation);
        return next <= Engine.State.Revision;
    }

    private Revision ServeRange(StoreEngine engine, ProtoBuffer request, ProtoBuffer response)
    {
        Refuse(RequestValidator.CheckRange(request.Written));
        var range = RangeRequest.Parse(request.Written);
        range.Permit = AccessPermit.Owner;
        range.BytesMax = LocalPageBytes;
        // A sorted range knows no pages. This leaves room for a page that ends with the largest value.
        long valueBytesMax = Math.Max(_requestBytesMax, _options.WaitingBytesMax);
        response.GiveUpAbove((int)Math.Min(valueBytesMax, Array.MaxLength / 2) + (2 * LocalPageBytes));
        Refuse(engine.Readers.Range(range, response, out Revision current));
        return current;
    }

    private Revision ServeTimeToLive(ProtoBuffer request, ProtoBuffer response)
    {
        TimeSpan? left = GetLeaseTimeToLive(ResponseDecoder.Number(request.Written, field: 1));
        response.Int64(TtlField, left is { } time ? (long)Math.Ceiling(time.TotalSeconds) : -1);
        return Revision;
    }

    private async ValueTask<Revision> ServeGrantAsync(
        ProtoBuffer request, ProtoBuffer response, CancellationToken cancellation)
    {
        const int TtlOfRequest = 1, IdField = 2;
        long seconds = ResponseDecoder.Number(request.Written, TtlOfRequest);
        Refuse(seconds > RequestLimits.LeaseTtlSecondsMax ? StoreError.LeaseTtlTooLarge : StoreError.None);
        LeaseGrant grant = await GrantLeaseAsync(
            TimeSpan.FromSeconds(Math.Max(0, seconds)), ResponseDecoder.Number(request.Written, IdField), cancellation);
        response.Int64(IdField, grant.Id);
        response.Int64(TtlField, (long)grant.TimeToLive.TotalSeconds);
        return Revision;
    }

    private async ValueTask<Revision> ServeTxnAsync(ProtoBuffer request, ProtoBuffer response, StoreCaller caller)
    {
        Refuse(RequestValidator.CheckTxn(request.Written, Engine.Limits, out _));
        return (await ProposeAsync(RequestKind.Txn, request, response, caller)).Revision;
    }
}
