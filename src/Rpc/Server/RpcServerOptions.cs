namespace Keelson.Rpc.Server;

/// <summary>The options that a gRPC server adds.</summary>
public sealed record RpcServerOptions : HttpServerOptions
{
    /// <summary>
    /// The maximum size of a request message. etcd allows 1,572,864 bytes for the request, and 512 KiB for gRPC's
    /// overhead.
    /// </summary>
    public int ReceiveMessageBytesMax { get; init; } = 1_572_864 + (512 * 1024);

    /// <summary>Handles requests that are not gRPC; null refuses them.</summary>
    public IHttpFallback? Fallback { get; init; }

    public IRpcObserver? Observer { get; init; }

    /// <summary>Checks each gRPC call before its handler; null admits all.</summary>
    public ICallGate? Gate { get; init; }

    internal override int MessageBytesMax => ReceiveMessageBytesMax;

    internal override bool HasBriefCalls => true;
}
