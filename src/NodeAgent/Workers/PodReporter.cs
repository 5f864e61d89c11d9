using Keelson.Client;
using Keelson.NodeAgent.Context;

namespace Keelson.NodeAgent.Workers;

/// <summary>Writes the status of a pod that the API server gave to the node.</summary>
internal sealed class PodReporter(AgentContext agent) : IPodReporter
{
    /// <inheritdoc/>
    public async Task<Pod?> ReportAsync(Pod pod, PodStatus status, CancellationToken cancellation)
    {
        if (pod.Status.DeepEquals(status))
        {
            return pod;
        }

        agent.Events.RecordChanges(pod, status);
        try
        {
            var next = new Pod { Metadata = pod.Metadata, Spec = pod.Spec, Status = status };
            return await agent.Client.UpdateStatusAsync(next, cancellation);
        }
        catch (ApiException exception) when (exception.IsConflict || exception.IsNotFound)
        {
            return null;
        }
    }

    /// <summary>Nothing to do: the pod is already gone from the API server.</summary>
    public Task EndAsync(Pod pod, CancellationToken cancellation) => Task.CompletedTask;
}
