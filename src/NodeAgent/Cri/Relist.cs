using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Cri;

/// <summary>
/// Finds out what has changed by comparing lists (kubernetes, pkg/kubelet/pleg/generic.go).
/// </summary>
internal sealed class Relist(IContainerRuntime runtime, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private Dictionary<string, (string PodUid, ContainerRunState State)> _known = new(StringComparer.Ordinal);

    public async Task RunAsync(Action<string> changed, CancellationToken cancellation)
    {
        while (true)
        {
            await CompareAsync(changed, cancellation);
            await Task.Delay(Period, time, cancellation);
        }
    }

    private async Task CompareAsync(Action<string> changed, CancellationToken cancellation)
    {
        Dictionary<string, (string PodUid, ContainerRunState State)> now = new(StringComparer.Ordinal);
        foreach (RuntimeContainer container in await runtime.ListContainersAsync("", cancellation))
        {
            now[container.Id] = (container.PodUid, container.State);
        }

        foreach (RuntimeSandbox sandbox in await runtime.ListPodSandboxAsync("", cancellation))
        {
            now[sandbox.Id] = (sandbox.Pod.Uid, sandbox.IsReady ? ContainerRunState.Running : ContainerRunState.Exited);
        }

        IEnumerable<string> pods =
            now.Except(_known).Concat(_known.Except(now)).Select(static pair => pair.Value.PodUid);
        foreach (string pod in pods.Distinct().ToArray())
        {
            changed(pod);
        }

        _known = now;
    }
}
