using Keelson.Client;
using Keelson.NodeAgent.Runtime;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Cli.ControlPlane;

/// <summary>
/// A node removes every pod of its runtime that its API server does not know, as a kubelet does. So a new node that is
/// tried out beside a kubelet, or beside another Keelson, would destroy the other cluster's pods.
/// </summary>
internal static class ForeignPods
{
    /// <exception cref="IOException">The node is new, and its runtime runs only pods of another cluster.</exception>
    public static async Task RequireNoneAsync(IContainerRuntime runtime, MachineNodeOptions node, ApiClient client)
    {
        // A node that has run pods before must always restart: unknown pods are then its own, deleted meanwhile.
        if (Directory.Exists(Path.Combine(node.DataDirectory, "node", "pods")))
        {
            return;
        }

        IReadOnlyList<RuntimeSandbox> sandboxes = await runtime.ListPodSandboxAsync("", CancellationToken.None);
        PodIdentity[] running = [.. sandboxes.Where(static one => one.IsReady).Select(static one => one.Pod)];
        if (running.Length == 0)
        {
            return;
        }

        // Some are known after a restore, after the loss of the data directory, and when a kubelet is replaced.
        var own = new ListOptions { FieldSelector = $"spec.nodeName={node.Name}" };
        IReadOnlyList<Pod> known = (await client.ListAsync<Pod>("", own, CancellationToken.None)).Items;
        if (!known.Select(static pod => pod.Metadata.Uid).Intersect(running.Select(static pod => pod.Uid)).Any())
        {
            throw new IOException(
                $"the container runtime at {node.RuntimeEndpoint} runs pods of another cluster, such as "
                + $"{running[0].Namespace}/{running[0].Name}, and a node removes all pods that it does not know: name "
                + "another runtime with --container-runtime-endpoint, or allow that with --take-over-runtime");
        }
    }
}
