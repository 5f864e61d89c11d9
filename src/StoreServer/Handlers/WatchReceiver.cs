using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Watch;
using Keelson.StoreServer.Access;

namespace Keelson.StoreServer.Handlers;

/// <summary>Takes a watch stream's requests.</summary>
internal sealed class WatchReceiver(
    WatchSubscription subscription, WatchBackpressure backpressure, WatchPermits permits)
{
    /// <summary>
    /// Returns the stream's error. If the client only closes its sending half, waits for cancellation.
    /// </summary>
    public async Task<RpcStatus> RunAsync(IMessageReader requests, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                // The read itself cannot be cancelled. It ends with the call, and its result is dropped.
                (RpcStatus status, Etcd.WatchRequest? request) =
                    await requests.ReadAsync(Etcd.WatchRequest.Parser).AsTask().WaitAsync(cancellationToken);
                if (!status.IsOK)
                {
                    return status;
                }

                if (request is null)
                {
                    await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
                }

                await backpressure.WaitAsync(cancellationToken);
                await ServeAsync(request!);
            }
        }
        catch (OperationCanceledException)
        {
            return RpcStatus.Canceled;
        }
    }

    private ValueTask ServeAsync(Etcd.WatchRequest request)
    {
        switch (request.RequestUnionCase)
        {
            case Etcd.WatchRequest.RequestUnionOneofCase.CreateRequest:
                return CreateAsync(request.CreateRequest);
            case Etcd.WatchRequest.RequestUnionOneofCase.CancelRequest:
                subscription.Cancel(request.CancelRequest.WatchId);
                permits.Remove(request.CancelRequest.WatchId);
                break;
            case Etcd.WatchRequest.RequestUnionOneofCase.ProgressRequest:
                subscription.RequestProgress();
                break;
            default:
                // etcd ignores a request without content, as one from a newer client would be.
                break;
        }

        return default;
    }

    private async ValueTask CreateAsync(WatchCreateRequest create)
    {
        WatchPermit permit = await permits.AuthorizeAsync(create.Key.Memory, create.RangeEnd.Memory);
        if (permit.Status.IsOK)
        {
            permits.Add(subscription.Create(ToRequest(create)), permit);
        }
        else
        {
            subscription.Refuse(permit.Reason);
        }
    }

    private static Store.Watch.WatchRequest ToRequest(WatchCreateRequest create) => new()
    {
        Key = new Bytes(create.Key.ToByteArray()),
        RangeEnd = new Bytes(create.RangeEnd.ToByteArray()),
        StartRevision = new Revision(create.StartRevision),
        PreviousKeyValue = create.PrevKv,
        ProgressNotify = create.ProgressNotify,
        Filters = create.Filters.Aggregate(WatchFilters.None, static (filters, one) => filters | ToFilter(one)),
        Fragment = create.Fragment,
        WatchId = create.WatchId,
    };

    private static WatchFilters ToFilter(WatchCreateRequest.Types.FilterType filter) => filter switch
    {
        WatchCreateRequest.Types.FilterType.Noput => WatchFilters.NoPut,
        WatchCreateRequest.Types.FilterType.Nodelete => WatchFilters.NoDelete,
        _ => WatchFilters.None,
    };
}
