using Keelson.Base.Tasks;

namespace Keelson.NodeAgent.Runtime;

/// <summary>
/// Starts and removes a sandbox of no pod. A runtime calls itself ready without its sandbox image, without runc, and
/// with a snapshotter or control groups that do not work.
/// </summary>
internal static class TrialSandbox
{
    /// <summary>It is always the same, so that a trial finds what a killed one has left.</summary>
    public const string Uid = "keelson-trial";

    /// <summary>Why no pod can start; null if one can.</summary>
    /// <param name="hasPodNetwork">Whether the network plugin is to connect it, which needs a pod range.</param>
    public static async Task<string?> FindErrorAsync(
        IContainerRuntime runtime, bool hasPodNetwork, CancellationToken cancellation)
    {
        try
        {
            await RemoveAsync(runtime, cancellation);
            var config = new PodSandboxConfig
            {
                Pod = new PodIdentity("kube-system", Uid, Uid),
                Labels = new Dictionary<string, string> { [ContainerLabels.PodUid] = Uid },
                Namespaces = new PodNamespaces { UsesHostNetwork = !hasPodNetwork },
                // These groups exist, so none is left behind.
                CgroupParent = (await runtime.ReadSupportAsync(cancellation)).UsesSystemd ? "/system.slice" : "/",
            };
            await runtime.RunPodSandboxAsync(config, cancellation);
            await RemoveAsync(runtime, CancellationToken.None);
            return null;
        }
        catch (RuntimeException exception)
        {
            // A sandbox that failed halfway may remain. The next trial tries again to remove it.
            await RemoveAsync(runtime, cancellation).IgnoreFailure();
            return exception.Message;
        }
    }

    /// <summary>A check as network policies see it. It is in no namespace, so none of them selects it.</summary>
    public static Pod AsPod(string node) =>
        new() { Metadata = new() { Name = Uid, Uid = Uid }, Spec = new() { NodeName = node } };

    private static async Task RemoveAsync(IContainerRuntime runtime, CancellationToken cancellation)
    {
        foreach (RuntimeSandbox sandbox in await runtime.ListPodSandboxAsync(Uid, cancellation))
        {
            await runtime.StopPodSandboxAsync(sandbox.Id, cancellation);
            await runtime.RemovePodSandboxAsync(sandbox.Id, cancellation);
        }
    }
}
