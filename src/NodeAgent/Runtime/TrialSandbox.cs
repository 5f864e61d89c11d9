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
    public static async Task<string?> FindErrorAsync(IContainerRuntime runtime, CancellationToken cancellation)
    {
        try
        {
            await RemoveAsync(runtime, cancellation);
            var config = new PodSandboxConfig
            {
                Pod = new PodIdentity("kube-system", Uid, Uid),
                Labels = new Dictionary<string, string> { [ContainerLabels.PodUid] = Uid },
                // The pod network comes later, and the node's readiness covers it.
                Namespaces = new PodNamespaces { UsesHostNetwork = true },
                // These groups exist, so none is left behind.
                CgroupParent = (await runtime.ReadSupportAsync(cancellation)).UsesSystemd ? "/system.slice" : "/",
            };
            await runtime.RunPodSandboxAsync(config, cancellation);
            await RemoveAsync(runtime, CancellationToken.None);
            return null;
        }
        catch (RuntimeException exception)
        {
            return exception.Message;
        }
    }

    private static async Task RemoveAsync(IContainerRuntime runtime, CancellationToken cancellation)
    {
        foreach (RuntimeSandbox sandbox in await runtime.ListPodSandboxAsync(Uid, cancellation))
        {
            await runtime.StopPodSandboxAsync(sandbox.Id, cancellation);
            await runtime.RemovePodSandboxAsync(sandbox.Id, cancellation);
        }
    }
}
