namespace Keelson.NodeAgent.Workers;

/// <summary>
/// For calls that start a sandbox or a container. A runtime keeps working for a while after a call is cancelled, and
/// creates cgroups after the pod's were removed. The kubelet never cancels these calls (kubernetes,
/// pkg/kubelet/kubelet.go: SyncPod); here they get some seconds more.
/// </summary>
internal sealed class LateCancellation : IDisposable
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _late;
    private readonly CancellationTokenRegistration _registration;

    /// <exception cref="OperationCanceledException">The token is already cancelled.</exception>
    public LateCancellation(TimeProvider time, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        _late = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        _registration = cancellation.Register(() => _late.CancelAfter(Delay));
    }

    public CancellationToken Token => _late.Token;

    public void Dispose()
    {
        _registration.Dispose();
        _late.Dispose();
    }
}
