using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent;

/// <summary>Checks that need no cluster, so that a machine can be refused before it has joined one.</summary>
public static class NodePreflight
{
    /// <summary>Whether the text is a valid <see cref="NodeSettings.EvictionHard"/>.</summary>
    public static bool IsEvictionValid(string thresholds)
    {
        try
        {
            _ = EvictionThreshold.ParseAll(thresholds);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <summary>Why the soft thresholds or reservations cannot be used on this machine; null if they can.</summary>
    public static string? FindError(NodeSettings settings)
    {
        try
        {
            _ = EvictionThreshold.ParseSoft(settings.EvictionSoft, settings.EvictionSoftGrace);
            return settings.Reserved.Count == 0 ? null : FindExcess(settings);
        }
        catch (FormatException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>
    /// A running pod, if the runtime has some and this node started none of them; otherwise null. A kubelet
    /// removes every pod that its API server does not know, so two nodes on one runtime would destroy pods.
    /// </summary>
    /// <param name="runtime">The runtime that the node is going to use.</param>
    /// <param name="dataDirectory">The node's <see cref="NodeSettings.DataDirectory"/>.</param>
    /// <param name="cancellation">Ends the wait for the runtime.</param>
    /// <exception cref="RuntimeException">The container runtime cannot be reached.</exception>
    public static async Task<PodIdentity?> FindForeignPodAsync(
        IContainerRuntime runtime, string dataDirectory, CancellationToken cancellation)
    {
        IReadOnlyList<RuntimeSandbox> sandboxes = await runtime.ListPodSandboxAsync("", cancellation);
        PodIdentity[] running =
        [
            .. sandboxes.Where(static sandbox => sandbox is { IsReady: true, Pod.Uid: not TrialSandbox.Uid })
                .Select(static sandbox => sandbox.Pod),
        ];
        HashSet<string> own = [.. PodFolder.All(dataDirectory).Select(static folder => folder.Uid)];
        return running.Length == 0 || running.Any(pod => own.Contains(pod.Uid)) ? null : running[0];
    }

    private static string? FindExcess(NodeSettings settings)
    {
        NodeDescription machine = MachineDescription.Read([]);
        Dictionary<string, Quantity> capacity =
            new(machine.Capacity) { [NodeReservations.Processes] = Quantity.Of(MachineUsage.ReadProcesses().Max) };
        return (from reserved in NodeReservations.AddTo(machine, settings).Reserved
                where reserved.Value >= capacity[reserved.Key]
                select $"nothing is left for pods: {reserved.Value} of this machine's {capacity[reserved.Key]} "
                    + $"{reserved.Key} would be reserved").FirstOrDefault();
    }
}
