using System.IO.Pipelines;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Logs;

/// <summary>Finds the logs of containers (kubernetes, pkg/kubelet/kubelet_pods.go: GetKubeletContainerLogs).</summary>
/// <param name="agent">What the node's workers share.</param>
/// <param name="find">The node's pod with a namespace and a name; null for none.</param>
internal sealed class PodLogs(AgentContext agent, Func<string, string, Pod?> find)
{
    /// <exception cref="LogException">There is no such log, or not yet.</exception>
    public async Task CopyAsync(
        PodIdentity identity, string container, LogSelection options, PipeWriter output, CancellationToken cancellation)
    {
        Pod pod = find(identity.Namespace, identity.Name)
            ?? throw new LogException($"pod \"{identity.Name}\" does not exist") { IsNotFound = true };
        if (!ContainerRules.AllOf(pod.Spec).Any(candidate => candidate.Name == container)
            && pod.Spec.EphemeralContainers?.Exists(candidate => candidate.Name == container) != true)
        {
            string message = $"container \"{container}\" not found in pod \"{identity.Name}\"";
            throw new LogException(message) { IsNotFound = true };
        }

        RuntimePod runtime = await RuntimePod.ReadAsync(agent.Runtime, pod.Metadata.Uid, cancellation);
        RuntimeContainer found = Choose(pod, container, options.IsPrevious, runtime);
        string path = new LogFiles(agent.Settings).PathOf(pod, found);
        if (!File.Exists(path))
        {
            throw new LogException($"failed to open log file \"{path}\": no such file or directory");
        }

        await new ContainerLogReader(path, options, agent.Time).CopyAsync(
            output,
            async () => await agent.Runtime.ContainerStatusAsync(found, cancellation) is { IsRunning: true },
            cancellation);
    }

    /// <summary>
    /// The last attempt, or the one before. The next attempt may be waiting, so that the last one's log tells why.
    /// </summary>
    private static RuntimeContainer Choose(Pod pod, string name, bool isPrevious, RuntimePod runtime)
    {
        RuntimeContainer? last = runtime.Latest(name);
        bool isWaiting = WaitOf(pod, name) is not null && last is { IsRunning: false };
        if (isPrevious)
        {
            return (isWaiting ? last : runtime.Previous(name)) ?? throw new LogException(
                $"previous terminated container \"{name}\" in pod \"{pod.Metadata.Name}\" not found");
        }

        return last ?? throw new LogException(
            $"container \"{name}\" in pod \"{pod.Metadata.Name}\" is waiting to start: {ReasonOf(pod, name)}");
    }

    private static string ReasonOf(Pod pod, string name) => WaitOf(pod, name)?.Reason switch
    {
        null => "no logs yet",
        "ErrImagePull" => "image can't be pulled",
        "ImagePullBackOff" => "trying and failing to pull image",
        var reason => reason,
    };

    private static ContainerStateWaiting? WaitOf(Pod pod, string name) =>
        ContainerRules.StatusOf(pod.Status, name)?.State.Waiting;
}
