namespace Keelson.Rpc.Server;

/// <summary>
/// Observes every call, for metrics and logs. Called from many threads; must be quick and never throw.
/// </summary>
public interface IRpcObserver
{
    void Started(RpcRoute route);

    void MessageReceived(RpcRoute route, int messageBytes);

    void MessageSent(RpcRoute route, long messageBytes);

    void Handled(RpcRoute route, StatusCode code, TimeSpan elapsed);

    /// <summary>The status for an expected exception of a handler; null for all others.</summary>
    RpcStatus? StatusOf(Exception exception) => null;

    /// <summary>A handler threw an exception, which is a bug. The client gets the status Internal.</summary>
    void Faulted(RpcRoute route, Exception exception);
}
