using Keelson.Base.Tasks;

namespace Keelson.NodeAgent.Runtime;

/// <summary>
/// Starts and removes a sandbox of no pod. A runtime calls itself ready without its sandbox image, without runc, and
/// with a snapshotter or control groups that do not work.
/// </summary>
internal sealed class TrialSandbox(IContainerRuntime runtime)
{
    /// <summary>It is always the same, so that a trial finds what a killed one has left.</summary>
    public const string Uid = "keelson-trial";

    public const string Namespace = "kube-system";

    /// <summary>Empty for a group that exists, so that none is left behind.</summary>
    public string CgroupParent { get; init; } = "";

    public string LogDirectory { get; init; } = "";

    /// <summary>Gets the sandbox's ID and configuration while it runs.</summary>
    public Func<string, PodSandboxConfig, CancellationToken, Task> Use { get; init; } =
        static (_, _, _) => Task.CompletedTask;

    /// <summary>A check as network policies see it. It is in no namespace, so none of them selects it.</summary>
    public static Pod AsPod(string node) =>
        new() { Metadata = new() { Name = Uid, Uid = Uid }, Spec = new() { NodeName = node } };

    /// <summary>Why no pod can start; null if one can.</summary>
    /// <param name="hasPodNetwork">Whether the network plugin is to connect it, which needs a pod range.</param>
    public async Task<string?> FindErrorAsync(bool hasPodNetwork, CancellationToken cancellation)
    {
        try
        {
            await RemoveAsync(cancellation);
            string existing = (await runtime.ReadSupportAsync(cancellation)).UsesSystemd ? "/system.slice" : "/";
            var config = new PodSandboxConfig
            {
                Pod = new PodIdentity(Namespace, Uid, Uid),
                Labels = new Dictionary<string, string> { [ContainerLabels.PodUid] = Uid },
                Namespaces = new PodNamespaces { UsesHostNetwork = !hasPodNetwork },
                CgroupParent = CgroupParent.Length > 0 ? CgroupParent : existing,
                LogDirectory = LogDirectory,
            };
            await Use(await runtime.RunPodSandboxAsync(config, cancellation), config, cancellation);
            await RemoveAsync(CancellationToken.None);
            return null;
        }
        catch (RuntimeException exception)
        {
            // A sandbox that failed halfway may remain. The next trial tries again to remove it.
            await RemoveAsync(cancellation).IgnoreFailure();
            return exception.Message;
        }
    }

    private async Task RemoveAsync(CancellationToken cancellation)
    {
        foreach (RuntimeSandbox sandbox in await runtime.ListPodSandboxAsync(Uid, cancellation))
        {
            await runtime.StopPodSandboxAsync(sandbox.Id, cancellation);
            await runtime.RemovePodSandboxAsync(sandbox.Id, cancellation);
        }
    }
}
