using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Serving;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Proxies;

/// <summary>Passes a call on to a member, and its responses back.</summary>
internal sealed class ForwardedCalls(
    Upstream upstream, KeyNamespace keys, GrpcProxyOptions options, ILogger logger, CancellationToken stopping)
    : IUnaryHandler, IStreamHandler
{
    private const string RangePath = "/etcdserverpb.KV/Range";

    private readonly MonotonicReads? _order = options.OrdersReads ? new MonotonicReads() : null;

    public required ReadGates Gates { get; init; }

    public async ValueTask<RpcStatus> HandleAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        if (call.Method is "/v3lockpb.Lock/Lock" or "/v3electionpb.Election/Campaign")
        {
            call.BeginWaiting();
        }

        using var turn = ResponseTurn.Begin(Gates);
        try
        {
            byte[] message = keys.Enter(call.Method, request.ToArray());
            RpcResult<byte[]> reply = await (_order?.CallAsync(call.Method, message, Send) ?? Send(message));
            return Log(call, reply.IsOK ? Write(call, reply.Value, response) : reply.Status);
        }
        catch (InvalidProtocolBufferException)
        {
            return Log(call, RpcStatus.MalformedRequest);
        }

        ValueTask<RpcResult<byte[]>> Send(byte[] bytes) => upstream.CallAsync(
            call.Method,
            bytes,
            Upstream.OptionsOf(call) with
            {
                Retry = call.Method == RangePath ? RetryRule.IfUnavailable : RetryRule.IfNeverSent,
            },
            call.CancellationToken);
    }

    public async ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken, stopping);
        using AsyncDuplexStreamingCall<byte[], byte[]> member =
            upstream.Open(call.Method, Upstream.OptionsOf(call), ending.Token);
        _ = PassRequestsAsync(call.Method, requests, member.RequestStream);
        try
        {
            RpcStatus status = RpcStatus.OK;
            while (status.IsOK && await member.ResponseStream.MoveNext(CancellationToken.None))
            {
                status = Write(call, member.ResponseStream.Current, responses.Begin());
                if (status.IsOK && !await responses.SendAsync())
                {
                    status = call.CancellationStatus;
                }
            }

            return Log(call, status);
        }
        catch (RpcException exception)
        {
            bool hasLeft = call.CancellationToken.IsCancellationRequested;
            return Log(call, hasLeft ? call.CancellationStatus : Upstream.EndOf(exception));
        }
    }

    /// <summary>Ends with the call; the response direction reports the call's status.</summary>
    private async Task PassRequestsAsync(string path, IMessageReader requests, IClientStreamWriter<byte[]> member)
    {
        try
        {
            while (await requests.ReadAsync() is { } request
                && await CallStatus.TrySendAsync(member, keys.Enter(path, request.ToArray())))
            {
            }
        }
        finally
        {
            await member.CompleteAsync();
        }
    }

    private RpcStatus Write(RpcCall call, byte[] reply, IBufferWriter<byte> response)
    {
        if (reply.Length > options.ResponseBytesMax)
        {
            return RpcStatus.RequestTooLarge(reply.Length, options.ResponseBytesMax);
        }

        response.Write(keys.Leave(call.Method, reply));
        return RpcStatus.OK;
    }

    private RpcStatus Log(RpcCall call, RpcStatus status)
    {
        if (options.LogsCalls)
        {
            logger.Forwarded(call.Method, call.Peer, $"{status.Code}");
        }

        return status;
    }
}
