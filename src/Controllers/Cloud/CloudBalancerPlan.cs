using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Cloud;

/// <summary>
/// Records a cloud load balancer in its service. A finalizer is added before the balancer is created and removed after
/// it is deleted: a balancer that outlived its service would cost money for ever (k8s.io/cloud-provider,
/// controllers/service).
/// </summary>
internal static class CloudBalancerPlan
{
    private const string Finalizer = "service.kubernetes.io/load-balancer-cleanup";

    public static bool Wants(Service service) =>
        service is { Spec: { Type: "LoadBalancer", LoadBalancerClass: null }, Metadata.DeletionTimestamp: null };

    public static bool MayHave(Service service) => service.Metadata.Finalizers?.Contains(Finalizer) == true;

    /// <summary>Whether the node is ready does not matter: balancers check that themselves.</summary>
    public static bool IsBackend(Node node) => node.Metadata.DeletionTimestamp is null
        && node.Metadata.Labels?.ContainsKey(WellKnown.NoBalancersLabel) != true
        && node.Spec.Taints?.Exists(static taint => taint.Key == "ToBeDeletedByClusterAutoscaler") != true;

    /// <param name="service">The service as it was when the cloud was called.</param>
    /// <param name="result">The result of creating or deleting its balancer; null if it cannot have one yet.</param>
    public static Plan Of(Service service, CloudResult<IReadOnlyList<LoadBalancerIngress>>? result)
    {
        Service copy = service.Clone();
        if (result is null)
        {
            (copy.Metadata.Finalizers ??= []).Add(Finalizer);
            return Wants(service)
                ? Save(copy, PlannedEvent.Normal(service, "EnsuringLoadBalancer", "Ensuring load balancer"))
                : Plan.Nothing;
        }

        if (result.Error is { } error)
        {
            return new Plan
            {
                Events =
                    [PlannedEvent.Warning(service, "SyncLoadBalancerFailed", $"Error syncing load balancer: {error}")],
            };
        }

        copy.Status.LoadBalancer.Ingress = [.. result.Value!.Select(static ingress => ingress.Clone())];
        ObjectDefaults.Apply(copy);
        if (Wants(service))
        {
            return copy.Status.DeepEquals(service.Status)
                ? Plan.Nothing
                : Save(copy, PlannedEvent.Normal(service, "EnsuredLoadBalancer", "Ensured load balancer"));
        }

        copy.Metadata.Finalizers!.Remove(Finalizer);
        return Save(copy, PlannedEvent.Normal(service, "DeletedLoadBalancer", "Deleted load balancer"));
    }

    /// <summary>The controller's role may write only the status subresource, which also updates the metadata.</summary>
    private static Plan Save(Service service, PlannedEvent done) =>
        new() { Writes = [new Write.UpdateStatus(service) { Done = done }] };
}
