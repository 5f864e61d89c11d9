namespace Keelson.Rpc.Server;

/// <summary>Handles a unary call on encoded messages, without message objects.</summary>
public interface IUnaryHandler
{
    /// <summary>
    /// Handles one request. The request's bytes are valid until the task completes. The response is written directly
    /// after its frame header. A handler that fails must do so before it writes: a response that has outgrown its first
    /// block cannot be withdrawn, and the call then breaks off without a status.
    /// </summary>
    ValueTask<RpcStatus> HandleAsync(RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response);

    /// <summary>
    /// Whether a call occupies its thread for microseconds only, whatever is asked. It then runs on the thread that has
    /// read it from the connection, and holds up the connection's other calls until it returns.
    /// </summary>
    bool IsBrief => false;
}
