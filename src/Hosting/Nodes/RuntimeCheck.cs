using Keelson.Base.Tasks;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Hosting.Nodes;

/// <summary>Checks that a node's container runtime responds, has all of its pods, and none of another node.</summary>
internal sealed class RuntimeCheck(MachineNodeOptions node, TimeProvider time)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private Task? _early;
    private long _earlyTimestamp;

    /// <summary>Refuses only because of pods. A runtime that is down is reported by <see cref="RunAsync"/>.</summary>
    public async Task RunEarlyAsync(CancellationToken stop)
    {
        Task result = CheckAsync(stop);
        // A failure is thrown below, or kept for RunAsync.
        await result.IgnoreFailure();
        (_early, _earlyTimestamp) = (result, time.GetTimestamp());
        if (result.Exception?.InnerException is not RuntimeException)
        {
            await result;
        }
    }

    /// <summary>The first call reuses an early result, unless the start has waited long for its store.</summary>
    /// <exception cref="RuntimeException">The runtime is down.</exception>
    public Task RunAsync(CancellationToken stop)
    {
        Task? recent = time.GetElapsedTime(_earlyTimestamp) < ProbeTimeout ? _early : null;
        _early = null;
        return recent ?? CheckAsync(stop);
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        await new FormerRuntime(node.DataDirectory, time).RequireNoOtherAsync(node.RuntimeEndpoint).WaitAsync(stop);
        if (await ContainerRuntimes.FindErrorAsync(node.RuntimeEndpoint, ProbeTimeout, time, stop)
            is { Text: var error })
        {
            throw new RuntimeException($"the container runtime is down: {error}");
        }

        if (!node.TakesOverRuntime)
        {
            await RequireNoForeignPodsAsync(node.RuntimeEndpoint, node.DataDirectory).WaitAsync(stop);
        }
    }

    /// <exception cref="IOException">The runtime runs pods, and none was started from this directory.</exception>
    /// <exception cref="RuntimeException">The container runtime does not respond.</exception>
    private async Task RequireNoForeignPodsAsync(string endpoint, string directory)
    {
        using var runtime = new CriRuntime(ContainerRuntimes.PathOf(endpoint), time);
        string own = node.NodeDirectory;
        if (await NodePreflight.FindForeignPodAsync(runtime, own, CancellationToken.None) is { } pod)
        {
            throw new IOException(
                $"the container runtime at {endpoint} runs pods that were not started from {directory}, such as "
                + $"{pod.Namespace}/{pod.Name}, and two nodes cannot share a runtime: name another with "
                + "--container-runtime-endpoint, or add --take-over-runtime, which removes all pods that this node's "
                + "cluster does not know");
        }
    }
}
