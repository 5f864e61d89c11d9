namespace Keelson.Bench.Load.Transport;

/// <summary>What a connection reports about its streams; called on the thread that calls Receive.</summary>
internal interface IStreamHandler
{
    /// <summary>One gRPC message; the span is valid during the call only.</summary>
    void OnMessage(GrpcConnection connection, int tag, ReadOnlySpan<byte> message);

    /// <summary>The stream has ended. A unary call that received its message counts as successful.</summary>
    void OnEnd(GrpcConnection connection, int tag, StreamEnd end);
}
