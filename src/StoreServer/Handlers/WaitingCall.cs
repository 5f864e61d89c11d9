using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Handlers;

/// <summary>A call that waits for other clients, until its client leaves or the node stops.</summary>
internal sealed class WaitingCall : IDisposable
{
    private readonly RpcCall _call;
    private readonly CancellationToken _stopping;
    private readonly CancellationTokenSource _ending;

    public WaitingCall(RpcCall call, CancellationToken stopping)
    {
        _call = call;
        _stopping = stopping;
        _ending = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken, stopping);
    }

    public CancellationToken Token => _ending.Token;

    /// <summary>Whether the client has left, so that its ticket must be removed.</summary>
    public bool IsAbandoned => _call.CancellationToken.IsCancellationRequested;

    /// <summary>Runs the wait; a cancellation becomes its status.</summary>
    public async ValueTask<RpcStatus> RunAsync(Func<CancellationToken, ValueTask<RpcStatus>> wait)
    {
        _call.BeginWaiting();
        try
        {
            // A wait that succeeded as its deadline passed has given its ticket up, and the client may still listen.
            RpcStatus status = await wait(Token);
            return status.IsOK && IsAbandoned ? _call.CancellationStatus : status;
        }
        catch (OperationCanceledException)
        {
            return _stopping.IsCancellationRequested ? EtcdErrors.ServerStopped : _call.CancellationStatus;
        }
    }

    /// <inheritdoc cref="RpcCall.ReleaseRequest"/>
    public void ReleaseRequest() => _call.ReleaseRequest();

    public void Dispose() => _ending.Dispose();
}
