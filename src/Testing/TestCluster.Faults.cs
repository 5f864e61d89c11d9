using System.Text.Json;
using Keelson.Hosting.Nodes;
using Keelson.Objects.CoreV1;

namespace Keelson.Testing;

public sealed partial class TestCluster
{
    /// <summary>
    /// Ends the running containers of a pod. Its restart policy decides whether it fails or they start again.
    /// </summary>
    /// <exception cref="ApiException">There is no such pod.</exception>
    /// <exception cref="InvalidOperationException">None of its containers runs.</exception>
    public Task FailPodAsync(string space, string name, int exitCode = 1, CancellationToken cancellation = default)
    {
        return ChangeAsync(FailAsync, cancellation);

        async Task FailAsync()
        {
            Pod pod = await Client.GetAsync<Pod>(space, name, cancellation);
            if (!_host.Components.SimulatedNodes.Any(node => node.Runtime.EndContainers(pod.Metadata.Uid, exitCode)))
            {
                throw new InvalidOperationException(
                    $"Pod {space}/{name} has no running container:\n{Waits.StateText.Of(pod)}");
            }
        }
    }

    /// <summary>
    /// Cuts a node off. It is unreachable at once, and its pods are not ready. They are evicted when their tolerations
    /// end, by default after five minutes on the <see cref="Clock"/>.
    /// </summary>
    /// <exception cref="ArgumentException">There is no such simulated node.</exception>
    public Task FailNodeAsync(string name, CancellationToken cancellation = default)
    {
        SimulatedMachine machine = FindNode(name);
        return ChangeAsync(FailAsync, cancellation);

        async Task FailAsync()
        {
            await machine.StopAsync();
            Node node = await Client.GetAsync<Node>("", name, cancellation);
            await Client.Connection.SendAsync(MarkUnknown(node), cancellation);
        }
    }

    /// <summary>Reconnects a node after <see cref="FailNodeAsync"/>. Pods that were not evicted go on.</summary>
    /// <inheritdoc cref="FailNodeAsync" path="/exception"/>
    public Task RecoverNodeAsync(string name, CancellationToken cancellation = default)
    {
        SimulatedMachine machine = FindNode(name);
        return ChangeAsync(() => Clock.TrackAsync(machine.StartAsync), cancellation);
    }

    /// <summary>
    /// Ends all clients' watches with 410 Expired, as after a compaction. No watch can resume from an earlier resource
    /// version, so clients have to list again.
    /// </summary>
    public Task ExpireWatchesAsync(CancellationToken cancellation = default) =>
        ChangeAsync(() => _watches.ExpireAsync(cancellation), cancellation);

    private SimulatedMachine FindNode(string name) =>
        _host.Components.SimulatedNodes.FirstOrDefault(node => node.Name == name) ?? throw new ArgumentException(
            $"expected one of {_host.Components.SimulatedNodes.Count()} nodes from simulated-0 on, found \"{name}\"",
            nameof(name));

    /// <summary>What the node controller writes when heartbeats have stopped for 50 seconds.</summary>
    private ApiRequest MarkUnknown(Node node)
    {
        var conditions =
            from condition in node.Status.Conditions ?? []
            where condition is { Type: "Ready" or "MemoryPressure" or "DiskPressure" or "PIDPressure" }
            select new
            {
                type = condition.Type,
                status = "Unknown",
                reason = "NodeStatusUnknown",
                message = "Kubelet stopped posting node status.",
                lastTransitionTime = Clock.GetUtcNow(),
            };
        return new ApiRequest(ApiVerb.Patch, Node.Definition)
        {
            Name = node.Metadata.Name,
            Subresource = "status",
            PatchType = PatchType.StrategicMerge,
            Patch = JsonSerializer.SerializeToUtf8Bytes(new { status = new { conditions } }),
        };
    }
}
