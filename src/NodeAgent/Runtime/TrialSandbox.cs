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
            // The pod network comes later, and the node's readiness covers it.
            await StartAsync(runtime, usesHostNetwork: true, cancellation);
            await RemoveAsync(runtime, CancellationToken.None);
            return null;
        }
        catch (RuntimeException exception)
        {
            return exception.Message;
        }
    }

    /// <returns>The sandbox's ID.</returns>
    public static async Task<string> StartAsync(
        IContainerRuntime runtime, bool usesHostNetwork, CancellationToken cancellation)
    {
        await RemoveAsync(runtime, cancellation);
        var config = new PodSandboxConfig
        {
            Pod = new PodIdentity("kube-system", Uid, Uid),
            Labels = new Dictionary<string, string> { [ContainerLabels.PodUid] = Uid },
            Namespaces = new PodNamespaces { UsesHostNetwork = usesHostNetwork },
            // These groups exist, so none is left behind.
            CgroupParent = (await runtime.ReadSupportAsync(cancellation)).UsesSystemd ? "/system.slice" : "/",
        };
        return await runtime.RunPodSandboxAsync(config, cancellation);
    }

    /// <summary>The sandbox as network policies see it. It is in no namespace, so none of them selects it.</summary>
    public static Pod AsPod(string node) =>
        new() { Metadata = new() { Name = Uid, Uid = Uid }, Spec = new() { NodeName = node } };

    public static async Task RemoveAsync(IContainerRuntime runtime, CancellationToken cancellation)
    {
        foreach (RuntimeSandbox sandbox in await runtime.ListPodSandboxAsync(Uid, cancellation))
        {
            await runtime.StopPodSandboxAsync(sandbox.Id, cancellation);
            await runtime.RemovePodSandboxAsync(sandbox.Id, cancellation);
        }
    }
}
