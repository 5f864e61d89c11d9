using System.Buffers;
using System.Collections.Concurrent;
using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using StatusCode = Keelson.Rpc.StatusCode;

namespace Keelson.Bench.Consensus;

/// <summary>Answers etcd's put. A follower passes it on to the leader, as those of etcd and Keelson do.</summary>
internal sealed class ReplicatedPuts(DotNextMember member) : IUnaryHandler
{
    public const string Service = "etcdserverpb.KV";
    public const string Method = "Put";

    private static readonly RpcStatus NoLeader = new(StatusCode.Unavailable, "etcdserver: no leader");

    private static readonly Method<PutRequest, PutResponse> Put =
        MessageMethod.Create<PutRequest, PutResponse>(MethodType.Unary, $"/{Service}/{Method}", PutResponse.Parser);

    private readonly ConcurrentDictionary<Uri, EtcdChannel> _leaders = [];

    public async ValueTask<RpcStatus> HandleAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        if (!member.IsLeader)
        {
            return await ForwardAsync(request, response, call.CancellationToken);
        }

        try
        {
            await member.ReplicateAsync(request, call.CancellationToken);
        }
        catch (NotLeaderException)
        {
            return NoLeader;
        }

        new PutResponse { Header = Header() }.WriteTo(response);
        return RpcStatus.OK;
    }

    /// <summary>A transaction of unconditional puts, which the load generator uses to create its keys.</summary>
    public async ValueTask<RpcResult<TxnResponse>> PutAllAsync(RpcCall call, TxnRequest request)
    {
        await Task.WhenAll(request.Success.Select(
            part => member.ReplicateAsync(part.RequestPut.ToByteArray(), call.CancellationToken).AsTask()));
        return new TxnResponse { Header = Header(), Succeeded = true };
    }

    private ResponseHeader Header() => new() { Revision = member.Committed };

    private async ValueTask<RpcStatus> ForwardAsync(
        ReadOnlyMemory<byte> request, IBufferWriter<byte> response, CancellationToken cancellationToken)
    {
        if (await member.FindLeaderAsync(cancellationToken) is not { } leader)
        {
            return NoLeader;
        }

        EtcdChannel channel = _leaders.GetOrAdd(
            leader, static url => new EtcdChannel(new EtcdChannelOptions { Endpoints = [url] }));
        RpcResult<PutResponse> result = await channel.CallAsync(
            Put, PutRequest.Parser.ParseFrom(request.Span), EtcdCallOptions.None, cancellationToken);
        if (result.IsOK)
        {
            result.Value.WriteTo(response);
        }

        return result.Status;
    }
}
