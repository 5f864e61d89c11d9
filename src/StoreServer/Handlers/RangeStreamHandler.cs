using Keelson.Base.Codec;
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

    private static readonly RpcStatus SortedTooLarge = new(
        StatusCode.ResourceExhausted, "the sorted stream is too large for this member's memory: use Range");

    private readonly RangeHandler _unary = new(store, metrics, gates);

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

        if (Store.Requests.RangeRequest.Parse(request) is { NeedsSorting: true } or { IsDescending: true })
        {
            return await SendSortedAsync(call, request, responses);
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

    /// <summary>
    /// A sort needs all keys at once, so the response is one chunk, which is built in memory. etcd sorts each
    /// chunk by itself, and then repeats some keys and skips others.
    /// </summary>
    private async ValueTask<RpcStatus> SendSortedAsync(RpcCall call, byte[] request, IMessageWriter responses)
    {
        var range = new ProtoBuffer();
        RpcStatus status = await _unary.HandleAsync(call, request, range);
        if (status.IsOK && range.Length > gates.ResponseBytesMax)
        {
            status = store.Errors.Refuse(call, SortedTooLarge);
        }
        else if (status.IsOK)
        {
            RangeChunks.WriteWhole(responses.Begin(), range.Written);
        }

        range.Release();
        return !status.IsOK || await responses.SendAsync() ? status : call.CancellationStatus;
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

        // etcd 3.7, etcdserver/txn/range.go: IsDefaultOrdering.
        bool isOrdered =
            request.IsDescending || (request.SortOrder != Store.Requests.SortOrder.None && request.NeedsSorting);
        return isOrdered || request.HasRevisionFilter ? OrderNotServed : RpcStatus.OK;
    }
}
