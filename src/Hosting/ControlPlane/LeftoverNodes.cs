using System.Globalization;
using Keelson.Client;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Rpc.Server;

namespace Keelson.Hosting.ControlPlane;

/// <summary>
/// Nodes that an earlier start over the same data ran and this one does not. Left alone, they would seem ready for most
/// of a minute, and get pods that never start.
/// </summary>
internal static class LeftoverNodes
{
    private const string SimulatedPrefix = "simulated-";

    /// <summary>To be called before anything else writes nodes or places pods.</summary>
    /// <param name="client">An administrator's.</param>
    /// <param name="options">Which nodes run now.</param>
    public static async Task RetireAsync(ApiClient client, ControlPlaneOptions options, TimeProvider time)
    {
        IReadOnlyList<Node> nodes = (await client.ListAsync<Node>()).Items;
        await RemoveAsync(
            client, [.. nodes.Where(node => !options.HasJoined && IndexOf(node) >= options.SimulatedNodes)]);
        // A separately running agent that listens would have set the fingerprint annotation.
        if (options is { Node: null, HasControllers: true }
            && nodes.FirstOrDefault(node => node.Metadata.Name == options.Name) is { } own
            && own.Status.DaemonEndpoints.KubeletEndpoint.Port > 0
            && own.Metadata.Annotations?.ContainsKey(ServingFingerprint.Annotation) != true)
        {
            await MarkUnreachableAsync(client, own, time);
        }
    }

    /// <summary>-1 for a node that is not one of the simulated ones.</summary>
    private static int IndexOf(Node node) => node.Metadata.Labels?.ContainsKey(SimulatedNode.Label) == true
        && node.Metadata.Name.StartsWith(SimulatedPrefix, StringComparison.Ordinal)
        && int.TryParse(node.Metadata.Name[SimulatedPrefix.Length..], CultureInfo.InvariantCulture, out int index)
            ? index
            : -1;

    /// <summary>Nothing ran on them, so their pods can be replaced at once.</summary>
    private static async Task RemoveAsync(ApiClient client, Node[] simulated)
    {
        HashSet<string> names = [.. simulated.Select(static node => node.Metadata.Name)];
        IEnumerable<Pod> pods = names.Count == 0 ? [] : (await client.ListAsync<Pod>()).Items;
        // The store commits concurrent writes together.
        await Parallel.ForEachAsync(
            pods.Where(pod => names.Contains(pod.Spec.NodeName)).Concat<KubernetesObject>(simulated),
            new ParallelOptions { MaxDegreeOfParallelism = 32 },
            async (value, cancellation) =>
            {
                try
                {
                    await client.DeleteAsync(value, new DeleteOptions { GracePeriodSeconds = 0 }, cancellation);
                }
                catch (ApiException exception) when (exception.IsNotFound)
                {
                    // Another client of the API server got there first.
                }
            });
    }

    /// <summary>
    /// The machine keeps its object and, for the usual time, its pods: the next start may have the runtime again. The
    /// node controller takes the taint away when the node reports.
    /// </summary>
    private static async Task MarkUnreachableAsync(ApiClient client, Node node, TimeProvider time)
    {
        if (node.Status.Conditions?.Find(static condition => condition.Type == "Ready") is not { Status: "True" } ready)
        {
            return;
        }

        ready.Status = "Unknown";
        ready.Reason = "NodeStatusUnknown";
        ready.Message = "keelson up was started without a container runtime.";
        ready.LastTransitionTime = time.GetUtcNow();
        try
        {
            node = await client.UpdateStatusAsync(node);
            var taint = new Taint { Key = "node.kubernetes.io/unreachable", Effect = "NoSchedule" };
            node.Spec.Taints =
                [.. (node.Spec.Taints ?? []).Append(taint).DistinctBy(static taint => (taint.Key, taint.Effect))];
            await client.UpdateAsync(node);
        }
        catch (ApiException exception) when (exception.IsConflict || exception.IsNotFound)
        {
            // Somebody else manages the node.
        }
    }
}
