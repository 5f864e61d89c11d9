using System.Runtime.CompilerServices;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Makes controllers behave as if they had a <see cref="ControllerFault"/>, by altering their traffic with the server.
/// </summary>
internal sealed class FaultyController(IApiConnection connection, ControllerFault fault) : IApiConnection
{
    /// <summary>The newest uid for each owner.</summary>
    private readonly Dictionary<(string Kind, string Space, string Name), string> _uids = [];

    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        if (fault == ControllerFault.StaleStatus
            && request is { Subresource: "status", Body: KubernetesObject value })
        {
            KubernetesObject status = value.Clone();
            status.Metadata.ResourceVersion = "";
            request = request with { Body = status, Term = null };
        }

        ApiDocument response = await connection.SendAsync(request, cancellation);
        if (fault == ControllerFault.OwnWritesIgnored
            && request.Verb != ApiVerb.Get && response is KubernetesObject written)
        {
            // Every cache is already past this version, so the controller does not wait.
            written.Metadata.ResourceVersion = "1";
        }

        return response;
    }

    public async Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
    {
        ObjectList<KubernetesObject> list = await connection.ListAsync(request, cancellation);
        foreach (KubernetesObject value in list.Items)
        {
            InjectFault(request.Kind, value);
        }

        return list;
    }

    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (WatchEvent<KubernetesObject> next in connection.WatchAsync(request, cancellation))
        {
            InjectFault(request.Kind, next.Object);
            yield return next;
        }
    }

    private void InjectFault(KindDescription kind, KubernetesObject value)
    {
        ObjectMeta metadata = value.Metadata;
        if (fault == ControllerFault.EvictionsOverlooked && value is PodDisruptionBudget budget)
        {
            budget.Status.DisruptedPods = null;
        }

        if (fault == ControllerFault.AllocationsOverlooked && value is Objects.ResourceV1.ResourceClaim claim)
        {
            claim.Status.Allocation?.Devices.Results = null;
        }

        if (fault == ControllerFault.AutonomyOverlooked)
        {
            metadata.Annotations?.Remove(WellKnown.AutonomousAnnotation);
        }

        if (fault != ControllerFault.OwnerNotCompared)
        {
            return;
        }

        _uids[(kind.Name, metadata.Namespace, metadata.Name)] = metadata.Uid;
        foreach (OwnerReference owner in metadata.OwnerReferences ?? [])
        {
            owner.Uid = _uids.GetValueOrDefault((owner.Kind, metadata.Namespace, owner.Name), owner.Uid);
        }
    }
}
