namespace Keelson.Rpc.Server;

/// <summary>Handles a streaming call, with any number of messages in either direction.</summary>
public interface IStreamHandler
{
    /// <summary>Handles the whole call. Its status is sent when the task completes.</summary>
    ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses);

    /// <summary>
    /// Whether each request occupies its thread for microseconds only, and is answered. The call then runs on the
    /// thread that reads the connection, like a brief <see cref="IUnaryHandler"/>.
    /// </summary>
    bool IsBrief => false;
}
