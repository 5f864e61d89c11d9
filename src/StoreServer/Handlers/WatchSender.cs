using System.Diagnostics;
using Keelson.Etcd.Messages;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Watch;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Sends a stream's items in order. A slow client delays only its own stream.</summary>
internal sealed class WatchSender(ServedStore store, WatchSubscription subscription, WatchBackpressure backpressure)
{
    public required ReadGates Gates { get; init; }

    public required WatchPermits Permits { get; init; }

    public required LargeRevisionSender LargeRevisions { get; init; }

    public async Task<RpcStatus> RunAsync(IMessageWriter responses, CancellationToken cancellationToken)
    {
        try
        {
            while (await subscription.WaitAsync(cancellationToken))
            {
                while (subscription.TryTake(out WatchItem? item))
                {
                    backpressure.Taken();
                    long began = store.Metrics.Watches.Begin();
                    if (!Permits.IsCurrent && !await Permits.RenewAsync())
                    {
                        return WatchPermits.Revoked;
                    }

                    if (item is WatchItem.LargeRevision large)
                    {
                        if (!await LargeRevisions.SendAsync(large, responses, cancellationToken))
                        {
                            return RpcStatus.Canceled;
                        }

                        continue;
                    }

                    // Other slow clients may be using the memory.
                    using (Gates.IsFull ? await Gates.EnterPatientlyAsync(item.Bytes, cancellationToken) : null)
                    {
                        Write(item, responses.Begin());
                    }

                    if (!await responses.SendAsync() || cancellationToken.IsCancellationRequested)
                    {
                        return RpcStatus.Canceled;
                    }

                    Measure(item, began);
                }
            }

            return ErrorStatus.Of(StoreError.Stopped);
        }
        catch (OperationCanceledException)
        {
            return RpcStatus.Canceled;
        }
        catch (StoreException)
        {
            // A large revision broke off. With this status, clients resume their watches before it.
            return ErrorStatus.Of(StoreError.Stopped);
        }
    }

    private void Measure(WatchItem item, long began)
    {
        if (item is WatchItem.Events events)
        {
            store.Metrics.Watches.EventsSent(began, events.Count);
        }
        else
        {
            store.Metrics.Watches.Sent(began, item is WatchItem.Progress);
        }
    }

    private void Write(WatchItem item, IBufferWriter<byte> response)
    {
        HeadOf(item).Write(response);
        if (item is WatchItem.Events events)
        {
            response.Write(events.Encoded.Span);
            store.Metrics.EventsSent(events.Count);
        }

        store.Errors.LogIfTooLarge(item);
    }

    /// <summary>Everything but the events (etcd 3.5, v3rpc/watch.go).</summary>
    private WatchHead HeadOf(WatchItem item)
    {
        var head = new WatchHead(store.Header(item.HeaderRevision), item.WatchId);
        return item switch
        {
            WatchItem.Created => head with { Created = true },
            WatchItem.Refused refused => head with { Created = true, Canceled = true, CancelReason = refused.Reason },
            WatchItem.Events events => head with { Fragment = events.IsFragment },
            WatchItem.Progress => head,
            // etcd leaves this header without a revision (mvcc, watcher_group.go: the response carries none).
            WatchItem.Compacted compacted => head with
            {
                Header = store.Header(default),
                Canceled = true,
                CompactRevision = compacted.CompactRevision.Value,
                CancelReason = compacted.Reason,
            },
            WatchItem.Canceled canceled => head with { Canceled = true, CancelReason = canceled.Reason },
            _ => throw new UnreachableException(),
        };
    }
}
