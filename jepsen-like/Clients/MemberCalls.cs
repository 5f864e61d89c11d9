using Grpc.Core;
using Keelson.Bench.Load.Servers;
using Keelson.Etcd.Client;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>Calls one member, and never retries a request.</summary>
internal sealed class MemberCalls : IDisposable
{
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(static bytes => bytes, static bytes => bytes);

    private readonly bool _hasStaleReads;

    public MemberCalls(MemberPlan member, bool hasStaleReads)
    {
        _hasStaleReads = hasStaleReads;
        Channel = new EtcdChannel(new EtcdChannelOptions { Endpoints = [new Uri($"http://{member.Client}")] });
    }

    public EtcdChannel Channel { get; }

    /// <summary>
    /// Null if there was no response: the request may have taken effect, may still do so, or never will.
    /// </summary>
    public async Task<OperationResult?> CallAsync(Operation request, TimeSpan timeout)
    {
        Operation sent = _hasStaleReads && request is Operation.Range range
            ? range with { Serializable = true }
            : request;
        var options = new CallOptions(deadline: DateTime.UtcNow + timeout);
        try
        {
            using AsyncUnaryCall<byte[]> call = Channel.AsyncUnaryCall(
                MethodOf(request), null, options, RequestEncoder.Encode(sent));
            return ResponseDecoder.Decode(request, await call.ResponseAsync);
        }
        catch (RpcException exception)
        {
            // Errors that the model knows count as answers. Others, such as "no leader", leave the outcome unknown.
            return EtcdErrorText.TryParse(exception.Status.Detail, out EtcdError error)
                ? OperationResult.Failed(error)
                : null;
        }
    }

    public void Dispose() => Channel.Dispose();

    private static Method<byte[], byte[]> MethodOf(Operation request)
    {
        string name = request switch
        {
            Operation.Put => "Put",
            Operation.DeleteRange => "DeleteRange",
            Operation.Range => "Range",
            Operation.Txn => "Txn",
            Operation.Compact => "Compact",
            _ => throw new System.Diagnostics.UnreachableException($"{request} is not sent here"),
        };
        return new Method<byte[], byte[]>(MethodType.Unary, "etcdserverpb.KV", name, Bytes, Bytes);
    }
}
