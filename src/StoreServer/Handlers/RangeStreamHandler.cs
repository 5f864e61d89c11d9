using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// A range in chunks of one revision, sent as fast as the client takes them (etcd 3.7). Merging the chunks gives the
/// unary response; header, more and count come with the last one.
/// </summary>
internal sealed class RangeStreamHandler(ServedStore store, StoreMetrics metrics, ReadGates gates) : IStreamHandler
{
    private static readonly RpcStatus OrderNotServed = new(
        StatusCode.Unimplemented, "etcdserver: range stream serves neither sort orders nor revision filters");

    public async ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
    {
        if (await requests.ReadAsync() is not { } bytes)
        {
            return RpcStatus.MalformedRequest;
        }

        byte[] request = bytes.ToArray();
        RpcStatus status = Check(request);
        if (!status.IsOK)
        {
            return status;
        }

        StoreError readError = await CurrentAsync(request);
        if (readError != StoreError.None)
        {
            return ErrorStatus.Of(readError);
        }

        var chunks = new RangeChunks(store, request, store.PermitOf(call));
        try
        {
            do
            {
                RpcStatus written = await WriteAsync(chunks, call, responses);
                if (!written.IsOK)
                {
                    return written;
                }

                if (!await responses.SendAsync())
                {
                    return call.CancellationStatus;
                }
            }
            while (!chunks.IsDone && !store.Stopping.IsCancellationRequested);
        }
        catch (StoreException exception)
        {
            return ErrorStatus.Of(exception.Error);
        }

        return chunks.IsDone ? RpcStatus.OK : EtcdErrors.ServerStopped;
    }

    private async ValueTask<RpcStatus> WriteAsync(RangeChunks chunks, RpcCall call, IMessageWriter responses)
    {
        using IDisposable? turn = await gates.EnterWideAsync(chunks.NextSize, call.CancellationToken);
        metrics.RangesServed(1);
        return turn is null ? EtcdErrors.TooManyRequests : ErrorStatus.Of(chunks.WriteNext(responses.Begin()));
    }

    private ValueTask<StoreError> CurrentAsync(ReadOnlySpan<byte> request) =>
        Store.Requests.RangeRequest.Parse(request).Serializable
            ? new ValueTask<StoreError>(StoreError.None)
            : store.ReadAsync();

    private static RpcStatus Check(ReadOnlySpan<byte> message)
    {
        if (!Store.Requests.RangeRequest.TryParse(message, out Store.Requests.RangeRequest request))
        {
            return RpcStatus.MalformedRequest;
        }

        StoreError error = Store.Requests.RequestValidator.CheckRange(request);
        if (error != StoreError.None)
        {
            return ErrorStatus.Of(error);
        }

        bool isOrdered = request.SortOrder != Store.Requests.SortOrder.None || request.NeedsSorting;
        return isOrdered || request.HasRevisionFilter ? OrderNotServed : RpcStatus.OK;
    }
}
